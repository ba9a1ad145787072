// Indexes the lines of a file with Lucene, and then measures the searches that its standard input asks for.
//
// A request is one line: the kind (or, and, phrase), the seconds, and the queries, separated by tabs. The answer is
// one line: the CPU microseconds of a search, and the total of each query.

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TopScoreDocCollector;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.util.QueryBuilder;

public class LuceneSearches {
  static final String FIELD = "text";
  /** troupe indexes stop words too. */
  static final Analyzer ANALYZER = new EnglishAnalyzer(CharArraySet.EMPTY_SET);
  static final QueryBuilder QUERIES = new QueryBuilder(ANALYZER);

  static IndexSearcher index(Path texts, Path directory) throws IOException {
    Directory files = new MMapDirectory(directory);
    IndexWriterConfig config = new IndexWriterConfig(ANALYZER).setRAMBufferSizeMB(512);
    try (IndexWriter writer = new IndexWriter(files, config.setOpenMode(IndexWriterConfig.OpenMode.CREATE))) {
      for (String text : Files.readAllLines(texts)) {
        Document document = new Document();
        document.add(new TextField(FIELD, text, Field.Store.NO));
        writer.addDocument(document);
      }
      writer.forceMerge(1);
    }
    IndexSearcher searcher = new IndexSearcher(DirectoryReader.open(files));
    searcher.setQueryCache(null);
    return searcher;
  }

  /** Finds the ten best hits, and returns the exact number of matches. */
  static long search(IndexSearcher searcher, String kind, String words) throws IOException {
    Query query = kind.equals("phrase")
        ? QUERIES.createPhraseQuery(FIELD, words)
        : QUERIES.createBooleanQuery(FIELD, words, kind.equals("and") ? Occur.MUST : Occur.SHOULD);
    TopScoreDocCollector collector = TopScoreDocCollector.create(10, Integer.MAX_VALUE);
    searcher.search(query, collector);
    return collector.topDocs().totalHits.value;
  }

  /** Counts the CPU time of this thread alone, without that of the compiler and the garbage collector. */
  static String measure(IndexSearcher searcher, String kind, double seconds, String[] queries) throws IOException {
    long[] totals = new long[queries.length];
    long count = 0;
    long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    for (long end = System.nanoTime() + (long) (seconds * 1e9); count == 0 || System.nanoTime() < end; ) {
      for (int i = 0; i < queries.length; ++i, ++count) totals[i] = search(searcher, kind, queries[i]);
    }
    long nanoseconds = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
    StringBuilder answer = new StringBuilder().append(nanoseconds / 1e3 / count);
    for (long total : totals) answer.append(' ').append(total);
    return answer.toString();
  }

  public static void main(String[] arguments) throws IOException {
    IndexSearcher searcher = index(Path.of(arguments[0]), Path.of(arguments[1]));
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = requests.readLine()) != null; ) {
      String[] parts = line.split("\t");
      String[] queries = Arrays.copyOfRange(parts, 2, parts.length);
      System.out.println(measure(searcher, parts[0], Double.parseDouble(parts[1]), queries));
    }
  }
}

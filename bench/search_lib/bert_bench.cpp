// Measures the CPU time that a BERT model takes for texts on one core. Prints one JSON object. Usage:
// bert_bench MODEL_DIR TEXTS query|stored KERNEL|best VECTORS. TEXTS has one text per line. Queries are
// embedded one by one, stored texts 16 at a time, as a node does. VECTORS gets the vector of the first
// passage of each text, as float32.

#include "search/model/bert_model.hpp"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <string>
#include <vector>

namespace {

using namespace troupe::search;

double cpu_ms() {
  return 1000.0 * static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
}

int fail(const std::string& why) {
  std::fprintf(stderr, "bert_bench: %s\n", why.c_str());
  return 1;
}

} // namespace

int main(int count, char** arguments) {
  if (count != 6) return fail("usage: bert_bench MODEL_DIR TEXTS query|stored KERNEL|best VECTORS");
  std::vector<std::string> texts;
  std::ifstream in{arguments[2]};
  for (std::string line; std::getline(in, line);)
    texts.push_back(line);
  if (texts.empty()) return fail(std::string{"no texts in "} + arguments[2]);
  const auto kernels = usable_bert_kernels();
  const std::string_view wanted = arguments[4];
  const auto kernel =
      wanted == "best" ? kernels.end() - 1 : std::ranges::find(kernels, wanted, &bert_kernel::name);
  if (kernel == kernels.end()) return fail("this processor has no such kernel");

  const double before_load = cpu_ms();
  const auto data = bert_model_data::open(arguments[1]);
  if (!data) return fail(data.error().detail);
  const double load_ms = cpu_ms() - before_load;
  const auto model = bert_model::make(*data, {}, *kernel).value();
  const embed_terms terms{std::string_view{arguments[3]} == "query" ? text_role::query : text_role::stored};
  const std::size_t together = terms.role == text_role::query ? 1 : 16;
  model->embed_all(std::span{texts}.first(1), terms); // warms up

  std::ofstream out{arguments[5], std::ios::binary};
  const double began = cpu_ms();
  for (std::size_t at = 0; at < texts.size(); at += together) {
    const auto some = std::span{texts}.subspan(at, std::min(together, texts.size() - at));
    for (const auto& made : model->embed_all(some, terms).texts) {
      if (!made) return fail(made.error().detail);
      out.write(reinterpret_cast<const char*>(made->vectors.data()),
                static_cast<std::streamsize>(model->dimension() * sizeof(float)));
    }
  }
  const double each_ms = (cpu_ms() - began) / static_cast<double>(texts.size());
  if (!out.flush()) return fail(std::string{"cannot write "} + arguments[5]);
  std::printf("{\"model\": \"%s\", \"kernel\": \"%s\", \"load_ms\": %.0f, \"cpu_ms\": %.3f}\n",
              (*data)->name.c_str(), std::string{kernel->name}.c_str(), load_ms, each_ms);
}

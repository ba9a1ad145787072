#include "client/cli/help.hpp"

#include <algorithm>
#include <memory>
#include <sstream>
#include <string>
#include <string_view>

namespace troupe::client {

namespace {

// The manual pages, the completion and the reference find the commands by the ending of these headings.
constexpr const char* keys_group = "Key commands";
constexpr const char* search_group = "Search commands";
constexpr const char* backups_group = "Import and backup commands";
constexpr const char* cluster_group = "Cluster commands";
constexpr const char* access_group = "Access control commands";
constexpr const char* other_group = "Other commands";

constexpr std::string_view exit_codes = R"(Exit codes:
  0  success
  1  not found, or a condition was not met
  2  invalid usage or input; nothing was changed
  3  the cluster is unavailable; nothing was changed
  4  unknown outcome: the write may or may not have been applied
  5  permission denied; nothing was changed)";

constexpr std::string_view see_also = "Run troupe --help for the global options and the exit codes.";

struct command_help {
  std::string_view words; ///< after "troupe"
  const char* group;      ///< null for a nested command
  std::string_view examples;
};

/// The help of recover comes from troupe-recover.
constexpr command_help command_helps[]{
    {"", nullptr, R"sh(
  # Store a value on the node of this machine, and read it
  $ troupe put greeting hello && troupe get greeting
  # Talk to another cluster
  $ troupe --endpoints db1:7000,db2:7000,db3:7000 status
  # Show the options and examples of a command
  $ troupe help search)sh"},
    {"put", keys_group, R"sh(
  # Store text
  $ troupe put app/db/host db1.example.com
  # Store JSON, whose fields can be searched and filtered
  $ troupe put --json users/1 '{"name":"Ada","city":"London"}'
  # Create a key that expires in 30 minutes, unless it exists
  $ troupe put --if-absent --ttl 30m sessions/42 ada)sh"},
    {"get", keys_group, R"sh(
  # Print a value
  $ troupe get app/db/host
  # Print it with its revisions
  $ troupe get --json users/1)sh"},
    {"patch", keys_group, R"sh(
  # Set one field and remove another
  $ troupe patch users/1 '{"born":1815,"city":null}'
  # Add to a number, with a JSON Patch
  $ troupe patch users/1 '[{"op":"incr","path":"/visits","value":1}]'
  # Count the values that a patch by filter would change
  $ troupe patch --prefix users/ --filter 'born<1900' '{"historic":true}' --dry-run)sh"},
    {"del", keys_group, R"sh(
  # Delete one key
  $ troupe del app/db/host
  # Delete all keys with a prefix
  $ troupe del --prefix cache/)sh"},
    {"incr", keys_group, R"sh(
  # Add 1; a key that does not exist counts as 0
  $ troupe incr visits
  # Subtract 5
  $ troupe incr stock/1001 -5)sh"},
    {"touch", keys_group, R"sh(
  # Expire the key one hour from now
  $ troupe touch --ttl 1h sessions/42
  # Remove its expiry
  $ troupe touch --ttl never sessions/42)sh"},
    {"lease", keys_group, R"sh(
  # Store a key that is deleted when its lease expires
  $ troupe put --lease "$(troupe lease grant 30s)" workers/1 busy)sh"},
    {"lease grant", nullptr, R"sh(
  # Create a lease that expires after 30 seconds without a renewal
  $ troupe lease grant 30s
  # Choose its id
  $ troupe lease grant --id 1000 10m)sh"},
    {"lease renew", nullptr, R"sh(
  # Reset lease 1000 to its full TTL
  $ troupe lease renew 1000)sh"},
    {"lease revoke", nullptr, R"sh(
  # Delete lease 1000 and its keys
  $ troupe lease revoke 1000)sh"},
    {"lease keep-alive", nullptr, R"sh(
  # Renew lease 1000 until Ctrl-C
  $ troupe lease keep-alive 1000)sh"},
    {"lease list", nullptr, R"sh(
  # Show how long each lease has left
  $ troupe lease list --remaining)sh"},
    {"bulk", keys_group, R"sh(
  # Write one key and delete another at the same revision
  $ echo '{"items":[{"key":"jobs/2","value":"new"}],"delete":["jobs/1"]}' | troupe bulk
  # Load the sample help articles
  $ troupe bulk examples/help-centre.json)sh"},
    {"txn", keys_group, R"sh(
  # Change a value only if it is still "new"
  $ echo '{"compare":[{"key":"jobs/2","target":"value","op":"==","value":"new"}],
         "success":[{"put":{"key":"jobs/2","value":"running"}}]}' | troupe txn)sh"},
    {"scan", keys_group, R"sh(
  # List the first ten keys with a prefix
  $ troupe scan --limit 10 users/
  # Export them in a format that troupe import reads
  $ troupe scan --json users/ > users.jsonl
  # Export them with their vectors, in the compact form
  $ troupe scan --vectors --vector-format base64 users/ > vectors.jsonl)sh"},
    {"count", keys_group, R"sh(
  # Count the keys with a prefix
  $ troupe count users/)sh"},
    {"watch", keys_group, R"sh(
  # Print the changes under a prefix until Ctrl-C
  $ troupe watch app/
  # Run a command whenever one key changes
  $ troupe watch --only config/nginx --exec nginx -s reload)sh"},
    {"search", search_group, R"sh(
  # Search by words
  $ troupe search 'frying pan'
  # Filter and sort by the fields of JSON values
  $ troupe search pan --filter 'price<50 in_stock=true' --sort price
  # Rank products with a good rating higher
  $ troupe search pan --boost 'rating^3'
  # Search by meaning
  $ troupe search --mode semantic 'I forgot my login'
  # Show the two best passages of each hit
  $ troupe search --mode hybrid --passages 2 'something to fry eggs in'
  # Search only among certain keys
  $ troupe scan --keys-only shop/ | troupe search pan --keys-file -)sh"},
    {"collection", search_group, R"sh(
  # Give the keys under products/ their own search index
  $ troupe collection put products)sh"},
    {"collection put", nullptr, R"sh(
  # Search two fields, and rank matches in the name higher
  $ troupe collection put products --fields 'name^3,description' --synonyms 'pan, skillet'
  # Take vectors of 512 dimensions from clients
  $ troupe collection put photos --client-vectors 512)sh"},
    {"collection remove", nullptr, R"sh(
  # Remove the collection, and keep its keys
  $ troupe collection remove products)sh"},
    {"collection show", nullptr, R"sh(
  # Show the settings of one collection
  $ troupe collection show products)sh"},
    {"collection list", nullptr, R"sh(
  # See whether the indexes are ready
  $ troupe collection list)sh"},
    {"embeddings", search_group, R"sh(
  # Try again after an outage of the embedding service
  $ troupe embeddings retry)sh"},
    {"embeddings retry", nullptr, R"sh(
  # Try again after an outage of the embedding service
  $ troupe embeddings retry)sh"},
    {"import", backups_group, R"sh(
  # Check a file without writing anything
  $ troupe import examples/products.csv --dry-run
  # Store each row as JSON under products/ID
  $ troupe import examples/products.csv --prefix products/
  # Copy the keys of an etcd cluster
  $ troupe import --etcd http://localhost:2379)sh"},
    {"follow", backups_group, R"sh(
  # Keep the collection "products" equal to that table
  $ troupe follow postgresql://app@db/shop --table products
  # Stop for good, so that PostgreSQL keeps no more changes for it
  $ troupe follow postgresql://app@db/shop --table products --remove)sh"},
    {"backup", backups_group, R"sh(
  # Save a backup
  $ troupe backup monday.snap
  # Compress it on the way
  $ troupe backup - | gzip > monday.snap.gz)sh"},
    {"backups", backups_group, R"sh(
  # Check that a continuous backup can be restored
  $ troupe backups verify /mnt/backups)sh"},
    {"backups list", nullptr, R"sh(
  # Show what a continuous backup can restore
  $ troupe backups list s3://bucket/troupe)sh"},
    {"backups verify", nullptr, R"sh(
  # Check a file
  $ troupe backups verify monday.snap
  # Replay an encrypted continuous backup
  $ troupe backups verify /mnt/backups --key-file backup.key)sh"},
    {"backups flush", nullptr, R"sh(
  # Upload all writes so far, before a risky change
  $ troupe backups flush)sh"},
    {"restore", backups_group, R"sh(
  # Undo the deletion of a prefix
  $ troupe restore --from /mnt/backups --to-time "10m ago" --prefix users/ --missing-only
  # Load a backup into an empty cluster
  $ troupe restore monday.snap
  # Restore one prefix, and overwrite the keys that exist
  $ troupe restore --prefix users/ --replace monday.snap)sh"},
    {"recover", backups_group, ""},
    {"status", cluster_group, R"sh(
  # Show the leader, the members and their health
  $ troupe status)sh"},
    {"health", cluster_group, R"sh(
  # Probe the node on this machine
  $ troupe health)sh"},
    {"verify", cluster_group, R"sh(
  # Check that all nodes hold the same data
  $ troupe verify)sh"},
    {"snapshot", cluster_group, R"sh(
  # Write a snapshot, so that the node can shorten its log
  $ troupe snapshot)sh"},
    {"transfer", cluster_group, R"sh(
  # Make n2 the leader
  $ troupe transfer n2)sh"},
    {"upgrade", cluster_group, R"sh(
  # Before a rolling upgrade, keep a downgrade possible
  $ troupe upgrade --hold
  # Afterwards, turn the new features on
  $ troupe upgrade --release)sh"},
    {"member", cluster_group, R"sh(
  # See the members, and the nodes that are waiting to be added
  $ troupe member list)sh"},
    {"member add", nullptr, R"sh(
  # Add n4, which runs with --join, and wait until it is a voter
  $ troupe member add n4)sh"},
    {"member replace", nullptr, R"sh(
  # Replace n3, which lost its disk and now runs with --join
  $ troupe member replace n3)sh"},
    {"member promote", nullptr, R"sh(
  # Make the learner n4 a voter
  $ troupe member promote n4)sh"},
    {"member remove", nullptr, R"sh(
  # Remove n4 from the cluster
  $ troupe member remove n4)sh"},
    {"member list", nullptr, R"sh(
  # List the members as JSON
  $ troupe member list --output json)sh"},
    {"role", access_group, R"sh(
  # Create a role that may read all keys
  $ troupe role put reader --read-all)sh"},
    {"role put", nullptr, R"sh(
  # Allow reading products and writing orders
  $ troupe role put shop --read products/ --write orders/
  # Allow reading the status and the metrics
  $ troupe role put monitoring --cluster monitor)sh"},
    {"role remove", nullptr, R"sh(
  # Remove the role monitoring
  $ troupe role remove monitoring)sh"},
    {"role list", nullptr, R"sh(
  # Show each role with its permissions
  $ troupe role list)sh"},
    {"user", access_group, R"sh(
  # Create an administrator, which turns access control on
  $ troupe user put ada --roles admin --password-file password.txt)sh"},
    {"user put", nullptr, R"sh(
  # Create a user for a program, which needs a token and no password
  $ troupe user put web --roles shop
  # Create a user who can log in
  $ troupe user put bob --roles reader --password-file password.txt)sh"},
    {"user remove", nullptr, R"sh(
  # Remove bob, and revoke his tokens
  $ troupe user remove bob)sh"},
    {"user list", nullptr, R"sh(
  # Show each user with its roles
  $ troupe user list)sh"},
    {"signing-key", access_group, R"sh(
  # Make a key pair
  $ troupe signing-key generate tenants.key)sh"},
    {"signing-key generate", nullptr, R"sh(
  # Write backend.key and backend.key.pub
  $ troupe signing-key generate backend.key)sh"},
    {"signing-key add", nullptr, R"sh(
  # Let the holder of backend.key sign tokens for the user web
  $ troupe signing-key add web k1 backend.key.pub)sh"},
    {"signing-key sign", nullptr, R"sh(
  # Print a token that reads the products in stock for one hour
  $ troupe signing-key sign web k1 backend.key --subject guest --read products/ --filter in_stock=true)sh"},
    {"signing-key list", nullptr, R"sh(
  # Show the keys of all users
  $ troupe signing-key list)sh"},
    {"signing-key remove", nullptr, R"sh(
  # End all tokens of a key
  $ troupe signing-key remove web k1)sh"},
    {"token", access_group, R"sh(
  # Create a token for the user web
  $ troupe token create web)sh"},
    {"token create", nullptr, R"sh(
  # Save a token for 90 days; roles restrict it only once the cluster has an administrator
  $ troupe token create web --name storefront --ttl 90d > web.token)sh"},
    {"token revoke", nullptr, R"sh(
  # Revoke a token by the id that troupe token list shows
  $ troupe token revoke 3f9c2a71d04be856)sh"},
    {"token list", nullptr, R"sh(
  # See when the tokens expire
  $ troupe token list)sh"},
    {"whoami", access_group, R"sh(
  # Check whose token a file holds
  $ troupe --token-file web.token whoami)sh"},
    {"login", access_group, R"sh(
  # Enter a token once, so that later commands need none
  $ troupe --endpoints db1:6000,db2:6000 login
  # Enter a password instead
  $ troupe --endpoints db1:6000,db2:6000 login --user ada)sh"},
    {"logout", access_group, R"sh(
  # Forget it; the token itself stays valid
  $ troupe --endpoints db1:6000,db2:6000 logout)sh"},
    {"lock", other_group, R"sh(
  # Run a job on one machine at a time
  $ troupe lock nightly-report -- echo "42 orders"
  # Skip it if another machine is still at it after five seconds
  $ troupe lock nightly-report --wait 5s -- echo "42 orders")sh"},
    {"mcp", other_group, R"sh(
  # The command for the settings of an MCP client
  $ troupe mcp http://db1:8000/mcp,http://db2:8000/mcp)sh"},
    {"help", other_group, R"sh(
  # Show the help of a nested command
  $ troupe help member add)sh"},
};

/// Lists a command with the first line of its description. Its own help has the other lines.
class summary_formatter : public CLI::Formatter {
public:
  std::string make_subcommand(const CLI::App* command) const override {
    const auto description = command->get_description();
    std::ostringstream line;
    line << "  " << std::left << std::setw(static_cast<int>(get_column_width()) - 2) << command->get_name()
         << description.substr(0, description.find('\n')) << '\n';
    return line.str();
  }

  /// Without the options that it excludes, which crowd out the descriptions. A refusal names them.
  std::string make_option_opts(const CLI::Option* option) const override {
    const auto text = Formatter::make_option_opts(option);
    return text.substr(0, text.find(" Excludes:"));
  }
};

void add_examples(CLI::App& command, const std::string& words) {
  const auto* help = std::ranges::find(command_helps, words, &command_help::words);
  if (help != std::end(command_helps)) {
    if (help->group) command.group(help->group);
    command.footer(std::string{"Examples:"}
                       .append(help->examples)
                       .append("\n\n")
                       .append(words.empty() ? exit_codes : see_also));
  }
  for (auto* nested : command.get_subcommands({}))
    add_examples(*nested, words.empty() ? nested->get_name() : words + " " + nested->get_name());
}

} // namespace

void complete_help(CLI::App& app) {
  app.formatter(std::make_shared<summary_formatter>());
  add_examples(app, "");
}

} // namespace troupe::client

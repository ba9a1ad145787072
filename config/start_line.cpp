#include "config/start_line.hpp"

#include "base/ascii.hpp"
#include "config/error_text.hpp"
#include "config/url.hpp"

#include <algorithm>
#include <array>

namespace troupe::config {
namespace {

constexpr std::uint16_t http_port_default = 8000;
/// The peer port is the HTTP port less this, unless given.
constexpr std::uint16_t peer_port_distance = 1000;

/// A value that the user gave, and its source.
struct given {
  std::string text;
  source_location where;
};

/// What a flag or a variable can give. The variable is TROUPE_ and `name`. The first four were called DB_ and
/// `name` before.
struct option {
  std::string_view flag;
  std::string_view name;
  std::string_view what; ///< for the log
};
constexpr option http_port_option{"--port", "PORT", "HTTP port"};
constexpr option data_dir_option{"--data-dir", "DATA_DIR", "data folder"};
constexpr option node_id_option{"--node-id", "NODE_ID", "node"};
constexpr option peers_option{"--peers", "PEERS", "peers"};
constexpr option peer_host_option{"--peer-host", "PEER_HOST", "peer host"};
constexpr option peer_port_option{"--peer-port", "PEER_PORT", "peer port"};
constexpr option log_level_option{"--log-level", "LOG_LEVEL", "log level"};
constexpr option join_option{"--join", "JOIN", "--join"};
constexpr option form_or_join_option{"--form-or-join", "FORM_OR_JOIN", "--form-or-join"};
constexpr option replica_option{"--read-replica", "READ_REPLICA", "--read-replica"};
constexpr option token_option{"--admin-token-file", "ADMIN_TOKEN_FILE", "token file"};
constexpr option initial_token_option{"--initial-admin-token-file", "INITIAL_ADMIN_TOKEN_FILE",
                                      "initial token"};
// These have no flag. They override the keys of [access].
constexpr option trusted_network_option{{}, "TRUSTED_NETWORK", "trusted_network"};
constexpr option plaintext_option{{}, "ALLOW_PLAINTEXT_CREDENTIALS", "allow_plaintext_credentials"};

/// For each Service, such as "troupe" or "troupe-peer", Kubernetes sets TROUPE_PORT or TROUPE_PEER_PORT to a
/// URL such as "tcp://10.96.0.12:8000", and further variables with its parts.
bool is_of_kubernetes(std::string_view name, std::string_view value) {
  const auto has = [name](std::string_view part) { return name.find(part) != std::string_view::npos; };
  return (name.ends_with("_PORT") && value.find("://") != std::string_view::npos) ||
         name.ends_with("_SERVICE_HOST") || has("_SERVICE_PORT") ||
         (has("_PORT_") && (has("_TCP") || has("_UDP") || has("_SCTP")));
}

void notice_if_unknown(const std::string& variable, const environment& env, draft& into) {
  // The last ones are those of the image and of the command line.
  constexpr auto known = std::to_array<std::string_view>({http_port_option.name,
                                                          data_dir_option.name,
                                                          node_id_option.name,
                                                          peers_option.name,
                                                          peer_host_option.name,
                                                          peer_port_option.name,
                                                          log_level_option.name,
                                                          join_option.name,
                                                          form_or_join_option.name,
                                                          replica_option.name,
                                                          token_option.name,
                                                          initial_token_option.name,
                                                          trusted_network_option.name,
                                                          plaintext_option.name,
                                                          "IMAGE_DATA_DIR",
                                                          "ENDPOINTS",
                                                          "CERTIFICATE",
                                                          "KEY",
                                                          "CA",
                                                          "TOKEN",
                                                          "REVISION"});
  constexpr std::string_view prefix = "TROUPE_";
  if (!variable.starts_with(prefix) || is_of_kubernetes(variable, env(variable).value_or(""))) return;
  const auto name = variable.substr(prefix.size());
  if (std::ranges::count(known, name) == 0)
    into.notices.push_back("ignored: " + printable(variable) + ": trouped has no such variable" +
                           (name == "HOST"     ? "; give --host"
                            : name == "CONFIG" ? "; give --config"
                                               : ""));
}

std::optional<given> from_variable(const option& o, const environment& env, draft& into) {
  const auto variable = "TROUPE_" + std::string(o.name);
  auto value = env(variable);
  if (!value) return std::nullopt;
  if (!is_of_kubernetes(variable, *value)) return given{*std::move(value), {variable}};
  into.notices.push_back("ignored: " + variable + ": " + in_quotes(*value) +
                         " comes from Kubernetes and a Service called " +
                         (o.name == http_port_option.name ? "\"troupe\"" : "\"troupe-peer\""));
  return std::nullopt;
}

/// Other programs use the variables that begin with DB_ as well. Their values may say nothing about this
/// node: they count only if they make sense, and never beside a file that lists the nodes.
template <class Check>
std::optional<given> from_former_variable(const option& o, const environment& env, draft& into, Check check) {
  const auto variable = "DB_" + std::string(o.name);
  auto value = env(variable);
  if (!value) return std::nullopt;
  const result<void> usable = check(*value);
  if (usable && !into.lists_nodes) return given{*std::move(value), {variable}};
  // Nobody has to hear of a value that would not count without the file either.
  if (!usable && into.lists_nodes) return std::nullopt;
  into.notices.push_back(
      "ignored: " + variable + ": " +
      (usable ? "beside the nodes of " + into.file + " only TROUPE_" + std::string(o.name) + " counts"
              : usable.error().detail));
  return std::nullopt;
}

/// The flag, or else the variable, or else the variable's former name if there is a `check` that accepts its
/// value.
std::optional<given> pick(const std::optional<std::string>& flag, const option& o, const environment& env,
                          draft& into, const std::function<result<void>(const std::string&)>& check = {}) {
  if (flag) return given{*flag, {std::string(o.flag)}};
  if (!env) return std::nullopt;
  auto found = from_variable(o, env, into);
  if (!found && check) found = from_former_variable(o, env, into, check);
  if (found) into.variables.push_back(std::string(o.what) + " from " + found->where.label);
  return found;
}

/// None unless it is on.
std::optional<given> pick_switch(bool flag, const option& o, const environment& env, draft& into) {
  auto found = pick(flag ? std::optional<std::string>{"true"} : std::nullopt, o, env, into);
  if (!found) return found;
  const auto& text = found->text;
  if (ascii::equal_ignoring_case(text, "true") || text == "1") return found;
  if (!ascii::equal_ignoring_case(text, "false") && text != "0")
    into.problems.add(found->where, in_quotes(found->text) + " is neither true nor false");
  return std::nullopt;
}

/// Gives the setting the value of its variable, if that is set.
void override_switch(bool& setting, const option& o, const environment& env, draft& into) {
  if (env && env("TROUPE_" + std::string{o.name})) setting = pick_switch(false, o, env, into).has_value();
}

/// For pick(): whether a value can be parsed.
template <class Parse>
auto parses(Parse parse) {
  return [parse](std::string_view text) -> result<void> {
    const auto good = parse(text);
    return good ? result<void>{} : good.error();
  };
}

template <class Parse>
auto parsed(const std::optional<given>& value, Parse parse, draft& into) {
  std::optional<typename decltype(parse(std::string_view{}))::value_type> out;
  if (!value) return out;
  if (auto good = parse(std::string_view{value->text}); good)
    out = *std::move(good);
  else
    into.problems.add(value->where, good.error().detail);
  return out;
}

result<std::uint16_t> peer_port_of(std::uint16_t http_port) {
  if (http_port > peer_port_distance) return static_cast<std::uint16_t>(http_port - peer_port_distance);
  return invalid("the peer port is the HTTP port - 1000, and " + std::to_string(http_port) + " leaves none");
}

/// The peer port of another node: that of "?peer_port=", or the default for its HTTP port.
result<std::uint16_t> peer_port_in(std::string_view query, std::uint16_t http_port) {
  if (query.empty()) {
    const auto port = peer_port_of(http_port);
    return port ? port : invalid("needs \"?peer_port=PORT\" (" + port.error().detail + ")");
  }
  constexpr std::string_view key = "?peer_port=";
  if (!query.starts_with(key) || query.find('&') != std::string_view::npos)
    return invalid("has a query other than peer_port=PORT");
  const auto port = parse_port(query.substr(key.size()));
  return port ? port : invalid("has a wrong peer_port: " + port.error().detail);
}

bool ends_with_port(std::string_view authority) {
  const auto colon = authority.rfind(':');
  const auto digits = colon == std::string_view::npos ? std::string_view{} : authority.substr(colon + 1);
  return !digits.empty() && !digits.ends_with(']');
}

/// "http://localhost:8001", "http://localhost:8001/?peer_port=7101" or "localhost:8001" -> both addresses of
/// another node.
result<draft_node> parse_peer(std::string_view text) {
  const auto bad = [&](std::string_view why) {
    return invalid(in_quotes(text) + " " + std::string(why) +
                   "; write the HTTP address of another node, such as \"http://localhost:8001\"");
  };
  if (text.empty()) return bad("is empty");
  const std::string full =
      text.find("://") == std::string_view::npos ? "http://" + std::string(text) : std::string(text);
  const auto url = split_url(full);
  if (!url || (url->scheme != "http" && url->scheme != "https")) return bad("is not an http URL");
  const auto query = url->rest.substr(url->rest.starts_with('/') ? 1 : 0);
  const bool has_path = !query.empty() && query.front() != '?';
  if (has_path || query.find('#') != std::string_view::npos ||
      url->authority.find('@') != std::string_view::npos)
    return bad("has more in it than host and port");
  if (!ends_with_port(url->authority)) return bad("has no port");

  const auto http = parse_address(url->authority);
  if (!http) return http.error();
  const auto peer_port = peer_port_in(query, http->port);
  if (!peer_port) return bad(peer_port.error().detail);
  draft_node node;
  node.http = *http;
  node.peer = address{http->host, *peer_port};
  return node;
}

std::vector<draft_node> parse_peers(const given& list, draft& into) {
  std::vector<draft_node> nodes;
  if (list.text.empty()) {
    into.problems.add(list.where, "is empty; leave it out for a single node");
    return nodes;
  }
  std::string_view rest = list.text;
  for (bool more = true; more;) {
    const auto comma = rest.find(',');
    more = comma != std::string_view::npos;
    auto item = rest.substr(0, comma);
    rest = more ? rest.substr(comma + 1) : std::string_view{};
    while (item.starts_with(' '))
      item.remove_prefix(1);
    while (item.ends_with(' '))
      item.remove_suffix(1);
    if (nodes.size() + 2 > cluster_config::nodes_max) {
      into.problems.add(list.where, "has too many nodes; a cluster has at most " +
                                        std::to_string(cluster_config::nodes_max));
      break;
    }
    auto node = parse_peer(item);
    if (!node) {
      into.problems.add(list.where, node.error().detail);
      continue;
    }
    node->source = node->peer_source = node->http_source = list.where;
    nodes.push_back(*std::move(node));
  }
  return nodes;
}

/// The list of the other nodes. A DB_PEERS that cannot be parsed counts all the same beside an id: this node
/// is to be one of several then, and must not start alone.
std::optional<given> pick_peers(const start_arguments& flags, const environment& env, bool has_id,
                                draft& into) {
  return pick(flags.peers, peers_option, env, into, [&](const std::string& list) -> result<void> {
    draft tried;
    parse_peers({list, {}}, tried);
    if (has_id && !into.lists_nodes) return {};
    return tried.problems.empty() ? result<void>{}
                                  : invalid(in_quotes(list) + " is not a list of other nodes");
  });
}

/// The host under which the other nodes reach this one. Loopback if all peers are on this machine; otherwise
/// an address of this machine, which --peer-host or --host has to give.
std::optional<std::string> own_peer_host(const std::optional<given>& named, const std::string& http_host,
                                         const std::vector<draft_node>& peers, draft& into) {
  if (named) return parsed(named, normalise_host, into);
  const auto remote =
      std::ranges::find_if(peers, [](const auto& p) { return p.peer && !is_loopback(p.peer->host); });
  if (remote == peers.end()) return "127.0.0.1";
  if (!is_wildcard(http_host) && !is_loopback(http_host)) return http_host;
  into.problems.add({"--peer-host"},
                    "is needed, since " + remote->peer->to_string() +
                        " is on another machine: name this machine as the other nodes see it");
  return std::nullopt;
}

std::optional<std::uint16_t> own_peer_port(const std::optional<given>& named,
                                           const std::optional<std::uint16_t>& http_port,
                                           const source_location& port_source, draft& into) {
  if (named) return parsed(named, parse_port, into);
  if (!http_port) return std::nullopt;
  const auto port = peer_port_of(*http_port);
  if (port) return *port;
  into.problems.add(port_source, port.error().detail + "; give --peer-port");
  return std::nullopt;
}

/// Removes peers that are this node itself and reports them: the list may name only other nodes.
void refuse_self(const draft_node& self, std::vector<draft_node>& peers, draft& into) {
  const auto is_self = [&](const draft_node& p) { return self.peer && p.peer == self.peer; };
  for (const auto& p : peers)
    if (is_self(p))
      into.problems.add(p.http_source, p.http->to_string() + " is this node itself; name only the others");
  std::erase_if(peers, is_self);
}

void override_own(const start_arguments& flags, const environment& env, draft& in, draft_node& node) {
  const auto host = flags.host ? std::optional<given>{{*flags.host, {"--host"}}} : std::nullopt;
  if (const auto name = parsed(host, normalise_host, in); name && node.http) {
    node.http->host = *name;
    node.http_source = host->where;
  }
  const auto port = pick(flags.port, http_port_option, env, in, parses(parse_port));
  if (const auto number = parsed(port, parse_port, in); number && node.http) {
    node.http->port = *number;
    node.http_source = port->where;
  }
  const auto folder = pick(flags.data_dir, data_dir_option, env, in, parses(parse_path));
  if (auto path = parsed(folder, parse_path, in)) {
    node.data_dir = *std::move(path);
    node.data_dir_source = folder->where;
  }
}

std::string names_of(const draft& in) {
  std::string names;
  for (const auto& node : in.nodes)
    if (node.id) names += (names.empty() ? "" : ", ") + node.id->name;
  return printable(names);
}

/// The index of the node of the file that the start line selects; on a problem, nothing.
std::optional<std::size_t> find_own(const start_arguments& flags, const environment& env, draft& in) {
  if (flags.node && flags.node_id) {
    in.problems.add({"--node-id"}, "and --node mean the same here; give only --node");
    return std::nullopt;
  }
  auto wanted = flags.node ? std::optional<given>{{*flags.node, {"--node"}}}
                           : pick(flags.node_id, node_id_option, env, in, parses(parse_name));
  if (!wanted && in.nodes.size() != 1) {
    in.problems.add({"--node"},
                    "is needed (or TROUPE_NODE_ID): " + in.file + " has the nodes " + names_of(in));
    return std::nullopt;
  }
  const auto is_wanted = [&](const draft_node& n) { return !wanted || (n.id && n.id->name == wanted->text); };
  const auto found = std::ranges::find_if(in.nodes, is_wanted);
  if (found == in.nodes.end()) {
    in.problems.add(wanted->where,
                    "there is no node " + in_quotes(wanted->text) + "; " + in.file + " has " + names_of(in));
    return std::nullopt;
  }
  return static_cast<std::size_t>(found - in.nodes.begin());
}

} // namespace

start_arguments with_variables(start_arguments flags, const environment& env, draft& into) {
  for (const auto& name : flags.variable_names)
    notice_if_unknown(name, env, into);
  // The image's own arguments have that flag.
  if (const auto named = flags.in_image ? env("TROUPE_DATA_DIR") : std::nullopt;
      named && flags.data_dir && named != flags.data_dir)
    into.notices.push_back("ignored: TROUPE_DATA_DIR: --data-dir " + printable(*flags.data_dir) +
                           " overrides it");
  if (const auto level = parsed(pick(flags.log_level, log_level_option, env, into), parse_log_level, into))
    into.shared.log.level = *level;
  override_switch(into.shared.access.trusted_network, trusted_network_option, env, into);
  override_switch(into.shared.access.allow_plaintext_credentials, plaintext_option, env, into);
  const auto token = pick(flags.admin_token_file, token_option, env, into);
  const auto initial = pick(flags.initial_admin_token_file, initial_token_option, env, into);
  if (parsed(token, parse_path, into)) flags.admin_token_file = token->text;
  if (parsed(initial, parse_path, into)) flags.initial_admin_token_file = initial->text;
  if (token && initial)
    into.problems.add(initial->where,
                      "cannot be given together with " + token->where.label +
                          ": this flag reads the first "
                          "administrator's token from a file, and that one writes a new token to a file");
  const auto replica = pick_switch(flags.read_replica, replica_option, env, into);
  flags.read_replica = replica.has_value();
  if (replica && into.lists_nodes && !into.shared.read_replicas.allow)
    into.problems.add(replica->where, "needs [read_replicas] allow = true, in the files of all nodes");
  const auto join = replica ? replica : pick_switch(flags.join, join_option, env, into);
  const auto form_or_join = pick_switch(flags.form_or_join, form_or_join_option, env, into);
  flags.join = join.has_value();
  flags.form_or_join = form_or_join.has_value();
  if (join && form_or_join)
    into.problems.add(form_or_join->where, "cannot be given together with " + join->where.label +
                                               ", with which a node never forms a cluster");
  return flags;
}

void add_start_line_nodes(const start_arguments& flags, const environment& env, draft& into) {
  if (flags.node)
    into.problems.add({"--node"}, flags.config ? "the file lists no [[node]] to choose from; use --node-id"
                                               : "needs --config FILE; without a file, use --node-id");
  const auto port = pick(flags.port, http_port_option, env, into, parses(parse_port));
  const auto port_source = port ? port->where : source_location{"--port"};
  const auto port_number = port ? parsed(port, parse_port, into) : http_port_default;
  const auto host = flags.host ? std::optional<given>{{*flags.host, {"--host"}}} : std::nullopt;
  // With that token the node serves nobody until access control is on.
  const std::string default_host = flags.in_image && flags.initial_admin_token_file ? "0.0.0.0" : "127.0.0.1";
  const auto host_name = host ? parsed(host, normalise_host, into) : default_host;
  const auto id = pick(flags.node_id, node_id_option, env, into, parses(parse_name));
  const auto peer_list = pick_peers(flags, env, id.has_value(), into);
  auto peers = peer_list ? parse_peers(*peer_list, into) : std::vector<draft_node>{};
  if ((peer_list || flags.read_replica) && !id)
    into.problems.add({"--node-id"}, "is needed (or TROUPE_NODE_ID) beside " +
                                         (peer_list ? peer_list->where.label : "--read-replica") +
                                         ": the nodes are told apart by it");
  const auto id_name = id ? parsed(id, parse_name, into) : std::string{"0"};
  const auto folder = pick(flags.data_dir, data_dir_option, env, into, parses(parse_path));
  const auto folder_path = parsed(folder, parse_path, into);

  draft_node self;
  self.source = self.http_source = port_source;
  if (id_name) self.id = node_id{*id_name};
  self.id_source = id ? id->where : source_location{"--node-id"};
  if (host_name && port_number) self.http = address{*host_name, *port_number};
  const auto named_host = pick(flags.peer_host, peer_host_option, env, into);
  const auto named_port = pick(flags.peer_port, peer_port_option, env, into);
  const auto peer_host =
      own_peer_host(named_host, host_name.value_or("127.0.0.1"), peer_list ? peers : into.nodes, into);
  const auto peer_port = own_peer_port(named_port, port_number, port_source, into);
  if (peer_host && peer_port) self.peer = address{*peer_host, *peer_port};
  self.peer_source = named_host ? named_host->where : named_port ? named_port->where : port_source;
  self.data_dir_source = folder ? folder->where : source_location{"--data-dir"};
  if (folder_path)
    self.data_dir = folder_path;
  else if (flags.image_data_dir && !folder && !peer_list && id_name == "0" &&
           port_number == http_port_default)
    self.data_dir = flags.image_data_dir;
  else if (!folder && port_number)
    self.data_dir = "./troupe-data/node-" + std::to_string(*port_number);

  refuse_self(self, peers, into);
  into.nodes.push_back(std::move(self));
  std::ranges::move(peers, std::back_inserter(into.nodes));
}

std::optional<std::size_t> select_file_node(const start_arguments& flags, const environment& env, draft& in) {
  constexpr std::string_view listed =
      "cannot be combined with a file that lists its nodes; set it in the [[node]] tables";
  if (const auto host = pick(flags.peer_host, peer_host_option, env, in))
    in.problems.add(host->where, listed);
  if (const auto port = pick(flags.peer_port, peer_port_option, env, in))
    in.problems.add(port->where, listed);
  if (const auto peers = pick_peers(flags, env, false, in)) in.problems.add(peers->where, listed);
  const auto own = find_own(flags, env, in);
  // Report invalid overrides even if there is no node to override.
  draft_node unknown;
  override_own(flags, env, in, own ? in.nodes.at(*own) : unknown);
  return own;
}

} // namespace troupe::config

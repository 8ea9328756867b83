// `snowflk certs`: creates a certificate authority (CA), and certificates for nodes and clients.
#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "real/access/certificate_authority.hpp"
#include "real/access/tls.hpp"
#include "real/os/text.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/server/node_connection.hpp"

namespace snowflk::host::cli {
namespace {

using real::CertificateRequest;

struct CertsOptions {
  std::string directory;
  std::string config;
  std::string cluster;
  std::vector<std::string> nodes;
  std::vector<std::string> clients;
  int days = CertificateRequest{}.days;
  bool renew = false;
};
using HostsByNode = std::map<NodeId, std::vector<std::string>>;

/// Reads "N" or "N=HOST,...".
bool add_hosts(std::string_view text, HostsByNode& hosts) {
  const NodeId id{real::parse_int<u32>(real::take_field(text, '=')).value_or(0)};
  if (id.nobody()) return false;
  std::vector<std::string>& node_hosts = hosts[id];
  while (!text.empty()) node_hosts.emplace_back(real::take_field(text, ','));
  return true;
}

real::Result<std::vector<CertificateRequest>> certificate_requests(const CertsOptions& options) {
  real::Config config;
  real::Result<void> config_result;
  if (!options.config.empty()) config_result = real::read_config_file(config, options.config);
  if (config_result && !options.cluster.empty()) {
    config_result = real::set_by_name(config, "cluster_id", options.cluster, "--cluster-id");
  }
  if (!config_result) return std::unexpected{config_result.error()};
  HostsByNode hosts;
  for (const real::Member& member : config.peers) {
    hosts[member.id].push_back(member.address.host);
    if (member.clients.is_set()) hosts[member.id].push_back(member.clients.host);
  }
  for (const std::string& text : options.nodes) {
    if (add_hosts(text, hosts)) continue;
    return real::permanent_failure(
        fmt::format("--node: expected N=HOST,... such as 4=10.0.0.4, found '{:.60}'", text));
  }
  if (!hosts.empty() && config.options.cluster.value == 0) {
    return real::permanent_failure(
        "a node's certificate must contain the cluster id: give --cluster-id");
  }
  std::vector<CertificateRequest> requests;
  for (const auto& [id, node_hosts] : hosts) {
    requests.emplace_back(CertificateRequest::for_node({config.options.cluster, id})).hosts =
        node_hosts;
  }
  for (const std::string& name : options.clients) requests.push_back({.name = "client-" + name});
  for (CertificateRequest& request : requests) {
    request.days = options.days;
    if (auto check_result = request.check(); !check_result) {
      return std::unexpected{check_result.error()};
    }
  }
  return requests;
}

/// Warns if the certificate is corrupt, expired, or signed by another CA.
void warn_if_unusable(const real::TlsFiles& files) {
  const auto context = real::TlsContext::load(files);
  const std::string reason = context ? context->verification_error() : context.error().text;
  if (!reason.empty()) {
    print_error(fmt::format("warning: {} cannot be used: {}", files.cert, reason));
  }
}

/// Issues or renews a certificate, or keeps the existing one. Returns a message that says which.
real::Result<std::string> ensure_certificate(CertificateRequest request,
                                             const CertsOptions& options) {
  const real::TlsFiles files = real::certificate_paths(options.directory, request.name);
  const auto existing = real::read_certificate_request(options.directory, request.name);
  std::error_code ignored;
  if (!existing && std::filesystem::exists(files.cert, ignored)) {
    print_error(fmt::format(
        "warning: {} cannot be read, so the new certificate will not keep its host names",
        files.cert));
  }
  if (existing && !options.renew) {
    const auto mismatch_error = [&](const std::string& reason) {
      return real::permanent_failure(fmt::format("{} {}: --renew replaces it", files.cert, reason));
    };
    if (existing->peer != request.peer) {
      return mismatch_error("names " + real::text_of(existing->peer));
    }
    for (const std::string& host : request.hosts) {
      if (std::ranges::count(existing->hosts, host) == 0) {
        return mismatch_error("does not name " + host);
      }
    }
    warn_if_unusable(files);
    return fmt::format("kept {} as it is; --renew replaces it", files.cert);
  }
  if (existing) {
    request.hosts.insert(request.hosts.end(), existing->hosts.begin(), existing->hosts.end());
  }
  const auto issued = real::issue_certificate(options.directory, request);
  if (!issued) return std::unexpected{issued.error()};
  warn_if_unusable(files);
  return fmt::format("made {} and {} for {}", files.cert, files.key,
                     request.peer ? real::text_of(request.peer) : "a client");
}

Exit make_certificates(const CertsOptions& options) {
  const auto requests = certificate_requests(options);
  if (!requests) return fail_with(requests.error().text);
  if (requests->empty()) {
    return fail_with("no certificate was requested: give --config, --node or --client");
  }
  const auto is_new = real::create_ca(options.directory);
  if (!is_new) return report_failure(is_new.error());
  Output out;
  const real::TlsFiles ca = real::certificate_paths(options.directory, "ca");
  if (*is_new) {
    out.line(
        fmt::format("made the certificate authority {}; keep {} off the nodes", ca.cert, ca.key));
  }
  for (const CertificateRequest& request : *requests) {
    const auto message = ensure_certificate(request, options);
    if (!message) return out.finish(report_failure(message.error()));
    out.line(*message);
  }
  return out.finish(Exit::pass);
}

}  // namespace

void add_certs(CLI::App& root, Action& action) {
  auto& command =
      *root.add_subcommand("certs", "Create a certificate authority (CA) and TLS certificates");
  const auto options = std::make_shared<CertsOptions>();
  command
      .add_option("DIR", options->directory,
                  "The directory of the CA, which is created if it does not exist")
      ->required();
  command.add_option("--config", options->config,
                     "Take the cluster and its nodes from cluster_id and peers in this file");
  command.add_option("--cluster-id", options->cluster, "The cluster id")->option_text("N");
  command
      .add_option("--node", options->nodes,
                  "A node, with the names and addresses by which clients reach it; can be repeated")
      ->option_text("N=HOST,...")
      ->allow_extra_args(false);
  command
      .add_option("--client", options->clients,
                  "The name of a client certificate, for tls_clients: mutual; can be repeated")
      ->option_text("NAME")
      ->allow_extra_args(false);
  command.add_option("--days", options->days, "How many days the certificates are valid")
      ->check(CLI::Range(1, 3650))
      ->capture_default_str();
  command.add_flag("--renew", options->renew,
                   "Replace existing certificates and keys, keeping their hosts and the CA");
  command.footer("Node certificates also cover loopback addresses. The CA is valid for ten years.");
  set_action(command, action, options, make_certificates);
}

}  // namespace snowflk::host::cli

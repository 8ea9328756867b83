// Layering rules: which folder may include which.
#include <algorithm>
#include <array>

#include "tools/tidy/tidy.hpp"

namespace snowflk::tidy {
namespace {

struct IncludeRule {
  std::string_view from;
  std::vector<std::string_view> to;  // folders, or one file
};

// A folder may include its own files too.
const std::array kIncludeRules{
    IncludeRule{"core/base", {}},
    IncludeRule{"core/trace", {"core/base"}},
    IncludeRule{"core/raft", {"core/base", "core/trace"}},
    IncludeRule{"core/bitcask", {"core/base", "core/trace"}},
    IncludeRule{
        "core/wire",
        {"core/base", "core/trace", "core/raft/messages.hpp", "core/raft/configuration.hpp"}},
    IncludeRule{"core/machine", {"core/base", "core/trace", "core/bitcask", "core/wire"}},
    IncludeRule{"core/kv",
                {"core/base", "core/trace", "core/bitcask", "core/wire", "core/machine"}},
    IncludeRule{
        "core/node",
        {"core/base", "core/trace", "core/raft", "core/bitcask", "core/wire", "core/machine"}},
    IncludeRule{"core/typed", {"core/base", "core/bitcask", "core/machine", "core/kv", "snowflk"}},
    IncludeRule{"snowflk", {}},  // the public headers in core/public
    IncludeRule{"sim/host", {"core", "snowflk", "sim", "real/node/running_nodes.hpp"}},
    IncludeRule{"sim", {"core", "snowflk"}},
    IncludeRule{"real", {"core", "snowflk"}},
    // --example-raft compiles this example into the command.
    IncludeRule{"examples/my_raft.cpp", {"snowflk"}},
    IncludeRule{"tools/cli/gallery/example_raft.cpp",
                {"snowflk", "sim", "tools/cli/base", "examples/my_raft.cpp"}},
    IncludeRule{"tools", {"core", "snowflk", "sim", "real"}},
    IncludeRule{"tests", {"core", "snowflk", "sim", "real", "tools"}},
};

/// The subfolders of `folder`, lowest layer first. Each may include only earlier ones, and neither
/// unlisted subfolders nor the files directly in `folder`.
struct Layers {
  std::string_view folder;
  std::vector<std::string_view> subfolders;
};

const std::array kLayers{
    Layers{"core/bitcask",
           {"io", "format", "log", "recovery", "keys", "store", "compaction", "testing"}},
    Layers{"core/node",
           {"api", "apply", "outbox", "membership", "disk", "replication", "audit", "snapshot",
            "requests", "repair"}},
    Layers{"real",
           {"os", "config", "access", "net", "http", "disk", "peers", "redis", "watch", "server",
            "embedded", "client", "node", "admin"}},
    Layers{"sim",
           {"base",  "swarm",    "network", "disk",  "history",    "clients",  "state", "journal",
            "world", "faults",   "check",   "story", "trace_file", "scenario", "chain", "search",
            "hunt",  "timeline", "page",    "play",  "systems",    "host"}},
    Layers{"sim/host",
           {"os", "workers", "base", "run", "search", "node", "maelstrom", "campaign", "shrink",
            "explore", "hunt", "testing"}},
    Layers{"sim/world", {"links", "plan", "nodes"}},
    Layers{"sim/check", {"spec", "raft", "node", "clients", "convergence"}},
    Layers{"sim/systems",
           {"raft", "core_raft", "full", "in_memory", "raft_only", "user", "user_raft",
            "user_store", "maelstrom"}},
    Layers{"sim/scenario", {"syntax"}},
    Layers{"sim/search", {"recording", "rewrite", "shrink"}},
    Layers{"tools/cli",
           {"base", "run", "node", "gallery", "campaign", "explore", "replay", "shrink", "hunt",
            "check", "tlc", "data", "server", "demo"}},
};

/// The only non-standard headers that core may include: CPU intrinsics and feature detection.
/// Standard C++ headers are recognised by having no dot in their names.
constexpr std::array<std::string_view, 5> kCoreHeadersWithDot{
    "nmmintrin.h", "immintrin.h", "cpuid.h", "arm_acle.h", "sys/auxv.h"};

bool is_under(std::string_view path, std::string_view path_prefix) {
  return path == path_prefix ||
         (path.starts_with(path_prefix) && path.substr(path_prefix.size()).starts_with("/"));
}

const IncludeRule* include_rule_for(std::string_view path) {
  const auto* matching_rule = std::ranges::find_if(
      kIncludeRules, [&](const IncludeRule& rule) { return is_under(path, rule.from); });
  return matching_rule == kIncludeRules.end() ? nullptr : matching_rule;
}

/// The name between `open` and `close` in an #include line; empty for any other line.
std::string_view included_header_name(std::string_view line, char open, char close) {
  if (!line.starts_with("#include")) return {};
  const std::size_t from = line.find(open);
  if (from == std::string_view::npos) return {};
  const std::size_t to = line.find(close, from + 1);
  return to == std::string_view::npos ? std::string_view{} : line.substr(from + 1, to - from - 1);
}

std::string forbidden_include_message(std::string_view folder, std::string_view header) {
  return std::string{folder} + " must not include \"" + std::string{header} +
         "\": see the layering in docs/change/ARCHITECTURE.md";
}

std::string sublayer_error(std::string_view path, std::string_view header) {
  for (const Layers& layers : kLayers) {
    if (!is_under(path, layers.folder) || !is_under(header, layers.folder)) continue;
    for (const std::string_view subfolder : layers.subfolders) {
      const std::string folder = std::string{layers.folder} + "/" + std::string{subfolder};
      if (is_under(header, folder)) break;  // Allowed here; nested layers are checked later.
      if (is_under(path, folder)) return forbidden_include_message(folder, header);
    }
  }
  return {};
}

std::string include_error(const IncludeRule& rule, std::string_view path, std::string_view header) {
  if (include_rule_for(header) == nullptr) {
    return "include \"" + std::string{header} + "\" by its path from the top of the tree";
  }
  if (is_under(header, rule.from)) return sublayer_error(path, header);
  for (const std::string_view path_prefix : rule.to) {
    if (is_under(header, path_prefix)) return {};
  }
  return forbidden_include_message(rule.from, header);
}

}  // namespace

std::vector<Finding> check_layering(const Source& source) {
  const IncludeRule* rule = include_rule_for(source.path);
  if (rule == nullptr) return {};
  std::vector<Finding> findings;
  const std::string code = blank_comments_and_literals(source.text);
  int line_number = 0;
  for (const std::string_view line : lines_of(code)) {
    ++line_number;
    if (const auto header = included_header_name(line, '"', '"'); !header.empty()) {
      const std::string message = include_error(*rule, source.path, header);
      if (!message.empty()) findings.push_back({source.path, line_number, message});
    }
    const auto system_header = included_header_name(line, '<', '>');
    const bool is_standard_header =
        system_header.find_first_of("./") == std::string_view::npos ||
        std::ranges::find(kCoreHeadersWithDot, system_header) != kCoreHeadersWithDot.end();
    // Optional adapter headers may include their test framework.
    const bool is_test_framework_adapter =
        (source.path == "core/public/snowflk/rapidcheck.hpp" && system_header == "rapidcheck.h") ||
        (is_under(source.path, "core/public/snowflk/frameworks") &&
         !source.path.ends_with("/hooks.hpp"));
    if (is_under(source.path, "core") && !is_standard_header && !is_test_framework_adapter) {
      findings.push_back(
          {source.path, line_number,
           "core may include only the standard library, not <" + std::string{system_header} + ">"});
    }
  }
  return findings;
}

std::vector<Finding> check_unused_headers(std::span<const Source> sources) {
  std::vector<std::string_view> included_headers;
  for (const Source& source : sources) {
    for (const std::string_view line : lines_of(source.text)) {
      if (const auto header = included_header_name(line, '"', '"'); !header.empty()) {
        included_headers.push_back(header);
      }
    }
  }
  std::ranges::sort(included_headers);
  std::vector<Finding> findings;
  for (const Source& source : sources) {
    if (!source.path.ends_with(".hpp")) continue;
    // Public headers are included relative to core/public.
    std::string_view name = source.path;
    if (constexpr std::string_view kPublicHeaderFolder = "core/public/";
        name.starts_with(kPublicHeaderFolder)) {
      name.remove_prefix(kPublicHeaderFolder.size());
    }
    if (std::ranges::binary_search(included_headers, name)) continue;
    findings.push_back({source.path, 0, "unused header: remove it"});
  }
  return findings;
}

}  // namespace snowflk::tidy

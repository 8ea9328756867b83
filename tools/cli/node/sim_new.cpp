// `snowflk sim new`: writes a small project for a user's Raft or store.
#include <filesystem>
#include <map>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/run_report.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/node/project_files.hpp"

namespace snowflk::host::cli {
namespace {

struct NewProjectArguments {
  std::string language;
  std::string directory;
  std::string kind = "raft";
  bool solved = false;
  bool has_directory = false;
};

/// The template files to write, keyed by destination path.
std::map<std::filesystem::path, std::string_view> project_template_files(
    const NewProjectArguments& arguments) {
  std::map<std::filesystem::path, std::string_view> files;
  const auto add = [&](const std::string& folder) {
    for (const auto& [path, text] : project_files()) {
      if (!path.starts_with(folder)) continue;
      files[std::filesystem::path{arguments.directory} / path.substr(folder.size())] = text;
    }
  };
  const std::string template_prefix = arguments.kind == "raft" ? "" : arguments.kind + '/';
  add(arguments.kind == "server" ? template_prefix : template_prefix + arguments.language + '/');
  if (arguments.solved) add(template_prefix + "solved/");
  return files;
}

Exit write_project(const NewProjectArguments& given) {
  NewProjectArguments arguments = given;
  // The starter for a server has only one language, so that may be left out.
  if (arguments.kind == "server" && !arguments.has_directory) {
    arguments.directory = std::exchange(arguments.language, "python");
  }
  if (arguments.language != "python" && arguments.language != "go" &&
      arguments.language != "rust") {
    return fail_with("LANGUAGE: expected python, go or rust");
  }
  if (arguments.kind != "server" && !arguments.has_directory) return fail_with("DIR is required");
  if (arguments.kind == "server" && (arguments.language != "python" || arguments.solved)) {
    return fail_with(
        "--kind server: there is one starter, in python; the server itself may be in any language");
  }
  if (arguments.directory.empty()) return fail_with("DIR: the value is empty");
  if (arguments.kind == "rpc-raft" && arguments.language != "go") {
    return fail_with("--kind rpc-raft: the harness exists only for go");
  }
  if (arguments.solved && arguments.language != "python") {
    return fail_with("--solved: only the python project has a solution");
  }
  const auto files = project_template_files(arguments);
  std::error_code error;
  for (const auto& [path, text] : files) {
    if (!std::filesystem::exists(std::filesystem::symlink_status(path, error))) continue;
    return fail_with(fmt::format("{} exists already, so nothing was written", path.string()));
  }
  Output out;
  for (const auto& [path, text] : files) {
    std::filesystem::create_directories(path.parent_path(), error);  // write_file() reports errors.
    if (const auto problem = write_file(path, text)) return out.finish(fail_with(*problem));
    out.line("wrote " + shell_quote(path.string()));
  }
  out.line("");
  out.write(files.at(std::filesystem::path{arguments.directory} / "README.md"));
  return out.finish(Exit::pass);
}

}  // namespace

void add_sim_new(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("new", "Create a starter project for your own Raft, store or server");
  const auto arguments = std::make_shared<NewProjectArguments>();
  command
      ->add_option("LANGUAGE", arguments->language, "python, go or rust; --kind server needs none")
      ->required();
  command->add_option("DIR", arguments->directory, "The project directory; no file is overwritten")
      ->each([arguments](const auto&) { arguments->has_directory = true; });
  command
      ->add_option(
          "--kind", arguments->kind,
          "raft: the simulator checks its log; store: any protocol, checked by its replies; "
          "rpc-raft: a harness for a Go Raft with blocking calls, as in MIT 6.5840; server: an "
          "unmodified server with sockets and files, and its client [raft]")
      ->check(CLI::IsMember({"raft", "store", "rpc-raft", "server"}));
  command->add_flag(
      "--solved", arguments->solved,
      "For python: write a complete Raft or three stores, with bugs that can be switched on");
  set_action(*command, action, arguments, write_project);
}

}  // namespace snowflk::host::cli

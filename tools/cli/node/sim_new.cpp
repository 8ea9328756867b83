// `snowflk sim new`: writes a small project for a user's Raft or store.
#include <filesystem>
#include <map>
#include <memory>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/run_report.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/node/project_files.hpp"

namespace snowflk::host::cli {
namespace {

namespace fs = std::filesystem;

struct NewProjectArguments {
  std::string language;
  std::string directory;
  std::string kind = "raft";
  std::string solution;  // --from
  bool solved = false;
  bool has_directory = false;
};

/// The template files to write, keyed by destination path.
std::map<fs::path, std::string_view> project_template_files(const NewProjectArguments& arguments) {
  std::map<fs::path, std::string_view> files;
  const auto add = [&](const std::string& folder) {
    for (const auto& [path, text] : project_files()) {
      if (!path.starts_with(folder)) continue;
      files[fs::path{arguments.directory} / path.substr(folder.size())] = text;
    }
  };
  const std::string template_prefix = arguments.kind == "raft" ? "" : arguments.kind + '/';
  add(arguments.kind == "server" ? template_prefix : template_prefix + arguments.language + '/');
  if (arguments.solved) add(template_prefix + "solved/");
  if (arguments.kind == "rpc-raft") {
    add(template_prefix + (arguments.solution.empty() ? "plain/" : "from/"));
  }
  return files;
}

Exit write_files(const NewProjectArguments& arguments) {
  const auto files = project_template_files(arguments);
  const fs::path link = fs::path{arguments.directory} / "solution";
  std::vector<fs::path> paths;
  for (const auto& [path, text] : files) paths.push_back(path);
  if (!arguments.solution.empty()) paths.push_back(link);
  std::error_code error;
  for (const fs::path& path : paths) {
    if (!fs::exists(fs::symlink_status(path, error))) continue;
    return fail_with(fmt::format("{} exists already, so nothing was written", path.string()));
  }
  Output out;
  for (const auto& [path, text] : files) {
    fs::create_directories(path.parent_path(), error);  // write_file() reports errors.
    if (const auto problem = write_file(path, text)) return out.finish(fail_with(*problem));
    out.line("wrote " + shell_quote(path.string()));
  }
  if (!arguments.solution.empty()) {
    fs::create_directory_symlink(fs::canonical(arguments.solution, error), link, error);
    if (error) {
      print_error(fmt::format("cannot create {}: {}", link.string(), error.message()));
      return out.finish(Exit::environment);
    }
    out.line("wrote " + shell_quote(link.string()));
  }
  out.line("");
  out.write(files.at(fs::path{arguments.directory} / "README.md"));
  return out.finish(Exit::pass);
}

Exit write_project(const NewProjectArguments& given) {
  NewProjectArguments arguments = given;
  // These kinds have only one language, so that may be left out.
  const bool is_harness = arguments.kind == "rpc-raft";
  if ((arguments.kind == "server" || (is_harness && arguments.language != "go")) &&
      !arguments.has_directory) {
    arguments.directory = std::exchange(arguments.language, is_harness ? "go" : "python");
    arguments.has_directory = true;
  }
  if (arguments.language != "python" && arguments.language != "go" &&
      arguments.language != "rust") {
    return fail_with("LANGUAGE: expected python, go or rust");
  }
  if (!arguments.has_directory) return fail_with("DIR is required");
  if (arguments.kind == "server" && (arguments.language != "python" || arguments.solved)) {
    return fail_with(
        "--kind server: there is one starter, in python; the server itself may be in any language");
  }
  if (arguments.directory.empty()) return fail_with("DIR: the value is empty");
  if (is_harness && arguments.language != "go") {
    return fail_with("--kind rpc-raft: the harness exists only for go");
  }
  if (arguments.solved && arguments.language != "python") {
    return fail_with("--solved: only the python project has a solution");
  }
  if (!arguments.solution.empty() && !is_harness) {
    return fail_with("--from needs --kind rpc-raft");
  }
  return write_files(arguments);
}

}  // namespace

void add_sim_new(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("new", "Create a starter project for your own Raft, store or server");
  const auto arguments = std::make_shared<NewProjectArguments>();
  command
      ->add_option("LANGUAGE", arguments->language,
                   "python, go or rust; --kind server and rpc-raft need none")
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
  command
      ->add_option("--from", arguments->solution,
                   "For rpc-raft: test the course solution in this directory, as it is")
      ->check(CLI::ExistingDirectory);
  command->add_flag(
      "--solved", arguments->solved,
      "For python: write a complete Raft or three stores, with bugs that can be switched on");
  set_action(*command, action, arguments, write_project);
}

}  // namespace snowflk::host::cli

#include "tools/cli/base/help_table.hpp"

#include <algorithm>
#include <utility>

namespace snowflk::host::cli {
namespace {

using ExitCodeTable = std::vector<ExitMeaning>;

constexpr ExitMeaning kBadCommandLine{Exit::usage, "the command line is wrong"};
constexpr ExitMeaning kInvalidInput{Exit::usage, "the command line or an input file is wrong"};
constexpr ExitMeaning kOutputFailed{Exit::environment, "the output could not be written"};
constexpr ExitMeaning kNoAnswer{Exit::environment, "the node does not answer"};
constexpr ExitMeaning kInterrupted{Exit::unfinished, "interrupted by a signal"};

ExitCodeTable exit_codes_of_command_groups() {
  return {
      {Exit::usage, "the subcommand is missing or unknown; each subcommand lists its own codes"}};
}

ExitCodeTable exit_codes_of_print_commands() {
  return {{Exit::pass, "the output was printed"}, kBadCommandLine, kOutputFailed};
}

/// The exit codes shared by all commands that check runs, followed by `extra_codes`.
ExitCodeTable exit_codes_of_run_commands(std::string_view pass, const ExitCodeTable& extra_codes) {
  ExitCodeTable codes{
      {Exit::pass, pass},
      kInvalidInput,
      {Exit::environment, "a file could not be written, or a process could not be started"},
      {Exit::safety, "a safety property or an expectation does not hold"},
      {Exit::liveness},
      {Exit::linearizability},
      {Exit::nondeterminism},
      {Exit::assertion}};
  codes.insert(codes.end(), extra_codes.begin(), extra_codes.end());
  return codes;
}

ExitCodeTable membership_exit_codes() {
  return {
      {Exit::pass, "the change is complete"},
      {Exit::usage, "the command line is wrong, or the change is refused"},
      {Exit::environment, "the change is not finished; run the same command again to continue"}};
}

ExitCodeTable backup_exit_codes() {
  return {
      {Exit::pass, "the data are copied and verified"},
      {Exit::usage,
       "the command line is wrong, the source is not a node's data, or the target is not empty"},
      {Exit::environment, "a file could not be read or written, or the source may be stale"},
      {Exit::safety, "data are damaged or missing, or may have diverged"}};
}

std::vector<CommandHelp> general_command_help() {
  ExitCodeTable all;
  for (int number = 0; number < 256; ++number) {
    const auto code = static_cast<Exit>(number);
    if (!exit_code_description(code).empty()) all.push_back({code});
  }
  return {
      {"",
       {{"demo", "Starts a real cluster on this machine, with a web dashboard.",
         RequiredTarget::built_in_raft},
        {"sim run figure8", "Runs Figure 8 of the Raft paper, and prints its events.",
         RequiredTarget::store},
        {"sim swarm --seeds 1..100", "Tests 100 random clusters with random faults."},
        {"help scenario", "Lists the keys of scenarios; `help checks` lists what is checked."},
        {"help sim run", "Prints the options, examples and exit codes of one command."}},
       std::move(all)},
      {"help",
       {{"help", "Lists all commands."},
        {"help scenario", "Lists the keys and verbs of scenarios."},
        {"help scenario compact", "Explains one key or one table."},
        {"help checks", "Lists the properties that the simulator checks."},
        {"help vote_once", "Explains one property."},
        {"help member add", "Explains one command.", RequiredTarget::built_in_raft}},
       exit_codes_of_print_commands()},
      {"completion",
       {{"completion", "Prints the bash completion script, which ~/.bashrc can load."},
        {"completion fish", "Prints the completion script for fish."}},
       exit_codes_of_print_commands()},
      {"version",
       {{"version --verbose", "Prints the build details to include in a bug report."}},
       exit_codes_of_print_commands()},
  };
}

std::vector<CommandHelp> run_command_help() {
  return {
      {"sim",
       {{"sim list", "Names the bundled scenarios.", RequiredTarget::built_in_raft},
        {"sim run figure8", "Runs a bundled scenario, and prints its story (event log).",
         RequiredTarget::store},
        {"sim swarm --seeds 1..100", "Tests 100 random clusters with random faults."}},
       exit_codes_of_command_groups()},
      {"sim list",
       {{"sim list", "Prints the names that sim run takes in place of a file."}},
       exit_codes_of_print_commands()},
      {"sim run",
       {{"sim run figure8", "Runs a bundled scenario, and prints its story (event log).",
         RequiredTarget::store},
        {"sim run scenario.json --seed 7 --page run.html",
         "Runs one seed of a file, and writes an HTML report of the run."},
        {"sim run scenario.json --seeds 1..50", "Runs 50 seeds, and prints a line for each."}},
       exit_codes_of_run_commands("every seed passed", {{Exit::unfinished}})},
      {"sim swarm",
       {{"sim swarm --seeds 1..100", "Tests 100 random clusters, and prints a line for each."},
        {"sim swarm --seeds 1..100000 --jobs all --budget 10m --quiet",
         "Runs on all cores for at most ten minutes, and prints only the failures."},
        {"sim swarm --mode protocol --seeds 1..10000 --quiet",
         "Tests Raft without the storage layer, which is much faster.", RequiredTarget::store}},
       exit_codes_of_run_commands(
           "every seed passed",
           {{Exit::unfinished, "stopped early by --budget or a signal, or inconclusive"}})},
      {"sim hunt",
       {{"sim hunt --runs 100 --without corpus",
         "Tries 100 new random clusters, and shrinks the first failure."},
        {"sim hunt --budget 10m --jobs all --corpus worlds",
         "Searches on all cores, and saves the corpus for the next hunt."},
        {"sim hunt --maelstrom ./my-raft", "Tests an unmodified Maelstrom node.",
         RequiredTarget::store},
        {"sim hunt --maelstrom ./node -w broadcast --nemesis partition",
         "Tests a node for another of Maelstrom's workloads.", RequiredTarget::store},
        {"sim hunt --server ./start.sh --client resp:7000",
         "Tests an unmodified server that speaks Redis's protocol.", RequiredTarget::store}},
       exit_codes_of_run_commands(
           "no failure was found",
           {{Exit::unfinished, "interrupted by a signal, or inconclusive"}})},
      {"sim new",
       {{"sim new python my_raft",
         "Writes a Raft skeleton to fill in, with instructions for testing it."},
        {"sim new --kind store python my_store",
         "Writes a small store with two planted bugs to find."}},
       {{Exit::pass, "the project is written"},
        {Exit::usage, "the command line is wrong, or one of the files exists"},
        {Exit::environment, "a file could not be written"}}},
      {"sim migrate",
       {{"sim migrate old.json", "Rewrites the file, and keeps the original as old.json.~1~."}},
       {{Exit::pass, "every file is in the current format"}, kInvalidInput, kOutputFailed}},
      {"sim explore",
       {{"sim explore --exhaustive --nodes 3 --terms 2 --entries 2",
         "Visits every state that Raft can reach within these bounds.",
         RequiredTarget::built_in_raft},
        {"sim explore --crash-points scenario.json --seed 1",
         "Tries a crash at every point of one run."},
        {"sim explore --priorities --budget 60s", "Tries unusual orders of events for a minute."}},
       exit_codes_of_run_commands(
           "no failure was found",
           {{Exit::unfinished, "incomplete (continue with --resume), or inconclusive"}})},
  };
}

std::vector<CommandHelp> html_command_help() {
  return {
      {"sim gallery",
       {{"sim gallery pages", "Writes the HTML reports; begin with pages/index.html."},
        {"sim gallery pages first.json second.json", "Writes reports of your own scenarios."}},
       {{Exit::pass, "the reports were written"}, kInvalidInput, kOutputFailed, kInterrupted}},
      {"sim play",
       {{"sim play", "Writes playground.html."},
        {"sim play figure8 --page mine.html", "Writes a playground that opens with Figure 8."}},
       {{Exit::pass, "the HTML file was written"},
        kInvalidInput,
        {Exit::environment, "the playground is not installed, or the file could not be written"},
        kInterrupted}},
  };
}

std::vector<CommandHelp> campaign_command_help() {
  return {
      {"sim campaign",
       {{"sim campaign run --count 10000", "Runs the seeds 1..10000 on this machine."},
        {"sim campaign report campaigns", "Writes the results as campaigns/report.html."}},
       exit_codes_of_command_groups()},
      {"sim campaign run",
       {{"sim campaign run --seeds 1..50000 --shard 0/4",
         "Runs the first quarter of 50,000 random clusters."},
        {"sim campaign run scenario.json --count 10000 --budget 30m",
         "Runs the seeds of a scenario for at most half an hour."}},
       {{Exit::pass, "every seed of the shard passed"},
        {Exit::usage,
         "the command line is wrong, or the directory holds another campaign's results"},
        {Exit::environment},
        {Exit::unfinished, "stopped by --budget or a signal; the same command resumes the shard"},
        {Exit::found, "failed seeds or an inconclusive result; do not retry"}}},
      {"sim campaign merge",
       {{"sim campaign merge campaigns --into all.ndjson",
         "Merges all results below campaigns, and prints each kind of failure."}},
       {{Exit::pass, "all shards are done, and every seed passed"},
        kInvalidInput,
        {Exit::environment, "a file could not be read or written"},
        {Exit::unfinished, "no seed failed, but a shard is missing or not done"},
        {Exit::found, "failed seeds or an inconclusive result"}}},
      {"sim campaign report",
       {{"sim campaign report campaigns", "Writes campaigns/report.html."}},
       {{Exit::pass, "the report was written, even if seeds failed"},
        kInvalidInput,
        {Exit::environment, "a file could not be read or written"},
        {Exit::unfinished, "no shard has results yet, or interrupted by a signal"}}},
  };
}

std::vector<CommandHelp> debugging_command_help() {
  constexpr ExitMeaning kNoFailure{
      Exit::usage, "the command line or the file is wrong, or the run has no failure"};
  return {
      {"sim replay",
       {{"sim replay run.trace", "Repeats the run, and compares every event with the trace."},
        {"sim replay scenario.json --seed 7 --at 120", "Shows the cluster after event 120."},
        {"sim replay run.trace --page run.html", "Writes an HTML report of the run."}},
       exit_codes_of_run_commands(
           "the run passed, or the states or events that you asked for are shown",
           {{Exit::unfinished, "a damaged journal, a signal or an inconclusive result"},
            {Exit::diverged}})},
      {"sim bisect",
       {{"sim bisect a.trace b.trace", "Finds the first event in which two traces differ."},
        {"sim bisect scenario.json --seed 7", "Runs one seed twice, and compares the runs."}},
       {{Exit::pass, "the runs are equal"},
        {Exit::usage, "the command line is wrong, or the runs cannot be compared"},
        {Exit::environment, "a process failed, or a file could not be written"},
        {Exit::nondeterminism, "the runs differ"},
        kInterrupted}},
      {"sim shrink",
       {{"sim shrink failed.trace --page small.html",
         "Writes the smallest scenario that fails in the same way, and an HTML report."},
        {"sim shrink scenario.json --seed 7 --out small.json", "Shrinks a seed that fails."}},
       {{Exit::pass, "the smaller scenario is written"},
        {Exit::usage, "the command line or the file is wrong, or the run cannot be shrunk"},
        kOutputFailed,
        {Exit::unfinished,
         "stopped by a signal (the output can be shrunk further), or by --budget before any "
         "result"}}},
      {"sim explain",
       {{"sim explain failed.trace",
         "Reports which fault classes are needed to reproduce the failure."},
        {"sim explain small.json --page why.html",
         "Reruns the scenario with each step removed in turn, and writes an HTML report."}},
       {{Exit::pass, "the failure is explained"}, kNoFailure, kOutputFailed, kInterrupted}},
      {"sim check",
       {{"sim check history.ndjson", "Checks a history, such as one written by sim run --history."},
        {"sim check history.edn --page history.html", "Checks a Jepsen history, and draws it."}},
       {{Exit::pass, "the history is linearizable"},
        {Exit::usage, "the command line is wrong, or the file is missing or holds no history"},
        {Exit::environment, "a file could not be read or written"},
        {Exit::safety, "with -w: the history violates a property of its workload"},
        {Exit::liveness, "with -w echo: a request is not answered"},
        {Exit::linearizability, "the history is not linearizable"},
        {Exit::unfinished, "stopped by --steps or a signal, or inconclusive"}}},
      {"sim tlc",
       {{"sim tlc run.ndjson --raft raft.tla --tlc tla2tools.jar",
         "Checks the actions that sim run --tla run.ndjson has written."}},
       {{Exit::pass, "the specification allows the run"},
        kInvalidInput,
        {Exit::environment, "Java is missing, or TLC failed"},
        {Exit::safety, "the specification does not allow a line of the file"},
        kInterrupted}},
  };
}

std::vector<CommandHelp> server_command_help() {
  return {
      {"serve",
       {{"serve --config node.yml --bootstrap",
         "Starts a node of a new cluster for the first time."},
        {"serve --config node.yml", "Restarts an existing node."},
        {"serve --config node.yml --join 10.0.0.1:6379",
         "Starts a node that joins a running cluster; member add then makes it a member."}},
       {{Exit::pass, "a signal has stopped the node cleanly"},
        {Exit::usage, "the configuration or the directory is wrong; a restart does not help"},
        {Exit::environment, "a port is in use, or a system call failed; a restart may help"},
        {Exit::assertion, "an assertion failed, or the replicated type crashed"}}},
      {"demo",
       {{"demo", "Starts three nodes, and prints the URL of their dashboard."},
        {"demo --nodes 5 --port 7400",
         "Starts five nodes that serve clients at ports 7400 to 7404."},
        {"demo --chaos 1 --for 30s", "Injects faults for 30 seconds, and checks what clients saw.",
         RequiredTarget::store}},
       {{Exit::pass, "the demo has ended; with --chaos, the history is linearizable"},
        kBadCommandLine,
        {Exit::environment, "the cluster could not be started, or a file could not be written"},
        {Exit::linearizability, "with --chaos: the history is not linearizable"},
        {Exit::unfinished, "with --chaos: the check of the history reached no verdict"}}},
      {"status",
       {{"status --at 10.0.0.1:6379", "Asks one node about the whole cluster."},
        {"status --watch", "Shows the cluster of the local node once a second."}},
       {{Exit::pass, "the cluster is healthy"},
        {Exit::usage,
         "the command line is wrong, access is denied, or the node runs an older version"},
        kNoAnswer,
        {Exit::liveness, "the cluster is not healthy"}}},
      {"merge",
       {{"merge --at 10.0.0.1:6379",
         "Compacts the data files of that node, and prints their size."}},
       {{Exit::pass, "the files are merged"},
        {Exit::usage, "the command line is wrong, or access is denied"},
        {Exit::environment, "the node does not answer, or cannot merge now"}}},
      {"config",
       {{"config check node.yml", "Validates the configuration file node.yml."}},
       exit_codes_of_command_groups()},
      {"config check",
       {{"config check node.yml", "Reports errors in the file, such as an unprotected port."}},
       {{Exit::pass, "the configuration is valid"}, kInvalidInput, kOutputFailed}},
      {"password",
       {{"password shop --rights write",
         "Asks for a password, and prints the users file entry for shop."}},
       {{Exit::pass, "the users file entry is printed"},
        {Exit::usage, "the command line is wrong, or no password was given"},
        kOutputFailed}},
      {"certs",
       {{"certs certs --config node.yml", "Creates a CA, and a certificate for each peer."},
        {"certs certs --cluster-id 1 --node 4=10.0.0.4",
         "Creates a certificate for a joining node."},
        {"certs certs --client shop", "Creates a client certificate."}},
       {{Exit::pass, "all certificates exist"}, kInvalidInput, kOutputFailed}},
      {"inspect",
       {{"inspect data", "Lists the batches and files in the data directory of a node."},
        {"inspect data --verify", "Also reads every record of the snapshot."}},
       {{Exit::pass, "the node would start"},
        {Exit::usage, "the command line is wrong, or the directory is not that of a node"},
        {Exit::environment, "a file could not be read"},
        {Exit::safety, "data are damaged or missing"}}},
      {"backup",
       {{"backup data /backups/monday", "Copies the data directory of a node, and verifies it."}},
       backup_exit_codes()},
      {"restore",
       {{"restore /backups/monday data --cluster-id 2 --node-id 1",
         "Creates the data directory of node 1 of a new cluster with id 2."}},
       backup_exit_codes()},
  };
}

std::vector<CommandHelp> member_command_help() {
  return {
      {"member",
       {{"member list --at 10.0.0.1:6379", "Shows the members."},
        {"member add 4 --at 10.0.0.1:6379", "Adds node 4, which was started with --join."}},
       exit_codes_of_command_groups()},
      {"member list",
       {{"member list --at 10.0.0.1:6379", "Asks that node for the members and their addresses."}},
       {{Exit::pass, "the members are printed"},
        {Exit::usage,
         "the command line is wrong, access is denied, or the node runs an older version"},
        kNoAnswer}},
      {"member add",
       {{"member add 4 --at 10.0.0.1:6379", "Adds node 4 as a voter."},
        {"member add 5 6 --learner", "Adds two nodes that do not vote."}},
       membership_exit_codes()},
      {"member promote",
       {{"member promote 5", "Makes the learner 5 a voter."}},
       membership_exit_codes()},
      {"member remove",
       {{"member remove 2", "Removes member 2. Its node can then be stopped."}},
       membership_exit_codes()},
      {"member swap",
       {{"member swap --add 4,5 --remove 1,2", "Replaces the voters 1 and 2 by 4 and 5."}},
       membership_exit_codes()},
      {"member address",
       {{"member address 2 10.0.0.9:7101@10.0.0.9:6379",
         "Announces that member 2 has moved to 10.0.0.9."}},
       membership_exit_codes()},
      {"member transfer",
       {{"member transfer 3", "Makes member 3 the leader."},
        {"member transfer", "Lets the leader choose its successor."}},
       membership_exit_codes()},
      {"member replace",
       {{"member replace 2 --at 10.0.0.1:6379",
         "Readmits member 2 with a new, empty data directory; --at names another member."}},
       membership_exit_codes()},
      {"member give-up",
       {{"member give-up 3", "Finishes a rolling upgrade without waiting for member 3."}},
       {{Exit::pass, "the rolling upgrade is finished"},
        {Exit::usage, "the command line is wrong, or the change is refused"},
        {Exit::environment, "the node or a majority does not answer, so the outcome is unknown"}}},
  };
}

struct ValueName {
  std::string_view option;
  std::string_view value;
  std::string_view command = {};  // empty: each command with this option
};

// The first matching entry wins.
constexpr ValueName kValueNames[] = {
    {"--add", "N,..."},
    {"--at", "EVENT|TIME", "sim replay"},
    {"--at", "HOST:PORT"},
    {"--budget", "DURATION"},
    {"--chain", "FILE"},
    {"--chaos", "SEED"},
    {"--chrome", "FILE"},
    {"--client", "NAME", "certs"},
    {"--client", "resp:PORT|COMMAND"},
    {"--clock-skew", "DURATION"},
    {"--config", "FILE"},
    {"--corpus", "DIR"},
    {"--count", "COUNT"},
    {"--data-dir", "DIR"},
    {"--date", "YYYY-MM-DD"},
    {"--dir", "DIR"},
    {"--disk", "ext4|strict"},
    {"--distil", "FILE"},
    {"--dump-cores", "DIR"},
    {"--export", "FORMAT"},
    {"--failures", "DIR"},
    {"--find", "WORDS"},
    {"--for", "DURATION"},
    {"--found", "DIR"},
    {"--from", "DIR", "sim new"},
    {"--history", "FILE"},
    {"--initial", "STRING"},
    {"--into", "FILE"},
    {"--journal", "FILE"},
    {"--junit", "FILE"},
    {"--ledger", "FILE"},
    {"--log-level", "LEVEL"},
    {"--members", "N,..."},
    {"--memory", "SIZE"},
    {"--mermaid", "FILE"},
    {"--mode", "MODE"},
    {"--name", "NAME"},
    {"--out", "DIR", "sim campaign run"},
    {"--out", "FILE"},
    {"--page", "FILE"},
    {"--port", "PORT"},
    {"--raft", "FILE"},
    {"--remove", "N,..."},
    {"--resume", "FILE"},
    {"--save", "FILE"},
    {"--save-files", "DIR"},
    {"--scenario", "FILE"},
    {"--seed", "SEED"},
    {"--seeds", "FIRST..LAST"},
    {"--shard", "I/N"},
    {"--shards", "N"},
    {"--shiviz", "FILE"},
    {"--time-scale", "DURATION"},
    {"--timeout", "DURATION"},
    {"--tla", "FILE"},
    {"--tlc", "FILE"},
    {"--to", "FILE"},
    {"--trace", "FILE"},
    {"--twice", "SHARE"},
    {"--window", "FIRST..LAST", "sim replay"},
    {"--window", "DURATION"},
    {"--with", "PROGRAM"},
    {"--node-count", "N"},
    {"--node-timeout", "DURATION"},
    {"--faults", "NAMES"},
    {"--no-faults", "NAMES"},
    {"--kind", "raft|store|server|rpc-raft"},
    {"--stage", "STAGE"},
    {"--waive", "PROPERTIES"},
    {"--without", "NAMES"},
    {"--allow-unprotected", "PORTS"},
    {"--join-user", "NAME"},
    {"--join-password-file", "FILE"},
    {"--log-format", "text|json"},
    {"--password-file", "FILE"},
    {"--rights", "RIGHTS"},
    {"--runs", "N"},
    {"--tls-ca", "FILE"},
    {"--tls-cert", "FILE"},
    {"--tls-key", "FILE"},
    {"--sentinel-name", "NAME"},
    {"--user", "NAME"},
    {"--users-file", "FILE"},
};

}  // namespace

const CommandHelp* help_of(std::string_view command) {
  static const std::vector<CommandHelp> kHelpGroups[] = {
      general_command_help(),  run_command_help(),       html_command_help(),
      campaign_command_help(), debugging_command_help(), server_command_help(),
      member_command_help()};
  for (const std::vector<CommandHelp>& part : kHelpGroups) {
    const auto found = std::ranges::find(part, command, &CommandHelp::command);
    if (found != part.end()) return &*found;
  }
  return nullptr;
}

std::string_view value_name(std::string_view command, std::string_view option) {
  for (const ValueName& value_name_entry : kValueNames) {
    if (value_name_entry.option == option &&
        (value_name_entry.command.empty() || value_name_entry.command == command)) {
      return value_name_entry.value;
    }
  }
  return {};
}

}  // namespace snowflk::host::cli

// A campaign reports passing seeds whose checks were skipped or inconclusive. Its fault coverage
// matches that of `sim swarm --ledger`, counting each seed once.
#include <signal.h>

#include <algorithm>
#include <iterator>
#include <numeric>
#include <regex>
#include <sstream>
#include <thread>

#include "core/base/prng.hpp"
#include "sim/host/campaign/campaign_merge.hpp"
#include "sim/host/campaign/campaign_results.hpp"
#include "tests/tools/campaign/campaign.hpp"
#include "tests/tools/started.hpp"

namespace snowflk::host {
namespace {

using snowflk::testing::contains;
using snowflk::testing::lines_of;
using snowflk::testing::merged_of;
using snowflk::testing::Ran;
using snowflk::testing::read_whole_file;
using snowflk::testing::Scratch;
using snowflk::testing::snowflk;
using snowflk::testing::timeless;

/// The flags for 60 worlds, among which some are excused and some are undecided.
std::string find_partly_checked_worlds() {
  const Scratch scratch;
  for (int first = 1; first < 1200; first += 60) {
    const std::string flags = "--mode beyond --jobs 2 --seeds " + std::to_string(first) + ".." +
                              std::to_string(first + 59);
    const std::string summary = snowflk(scratch, "sim swarm --quiet " + flags).out;
    if (contains(summary, " excused=") && contains(summary, " undecided=")) return flags;
  }
  FAIL("no range of seeds has both");
  return {};
}

const std::string& partly_checked_worlds() {
  static const std::string kFlags = find_partly_checked_worlds();
  return kFlags;
}

std::string campaign_named(const std::string& name) {
  return "sim campaign run " + partly_checked_worlds() + " --ledger --name " + name;
}

std::string results_path(const Scratch& scratch, const std::string& name,
                         const std::string& shard = "00000-of-00001") {
  return scratch.path("campaigns/" + name + "/shard-" + shard + "/results.ndjson");
}

ShardFile parsed(const std::string& text) {
  const auto file = parse_results("r", text);
  INFO((file ? "" : file.error().message));
  REQUIRE(file);
  REQUIRE(*file);
  return **file;
}

/// What parse_results() finds wrong with `text`; empty if nothing is.
std::string refused(const std::string& text) {
  const auto file = parse_results("r", text);
  return file ? "" : file.error().message;
}

/// `text` with the first `from` replaced by `to`.
std::string changed(std::string text, const std::string& from, const std::string& to) {
  const auto at = text.find(from);
  REQUIRE(at != std::string::npos);
  return text.replace(at, from.size(), to);
}

/// The count for a `pair` such as "loss x election" in the output of `sim swarm --ledger`.
u64 count_in(const std::string& json, const std::string& pair) {
  const std::size_t middle = pair.find(" x ");
  const auto fault = json.find("\"" + pair.substr(0, middle) + "\":{");
  const std::string phase = "\"" + pair.substr(middle + 3) + "\":";
  const auto at = json.find(phase, fault);
  REQUIRE(at != std::string::npos);
  return std::stoull(json.substr(at + phase.size()));
}

u64 number_behind(const std::string& line, const std::string& name) {
  const auto at = line.find(" " + name + "=");
  return at == std::string::npos ? 0 : std::stoull(line.substr(at + name.size() + 2));
}

/// The seeds whose lines in the output of a swarm contain `word`.
std::vector<u64> seeds_with(const std::string& text, const std::string& word) {
  std::vector<u64> seeds;
  for (const std::string& line : lines_of(text)) {
    if (line.starts_with("verdict=") && contains(line, word)) {
      seeds.push_back(number_behind(line, "seed"));
    }
  }
  return seeds;
}

ShardIdentity ledger_identity(u64 shard, u32 fault_coverage = 3) {
  ShardIdentity identity = snowflk::testing::identity_of(shard);
  identity.fault_coverage = fault_coverage;
  return identity;
}

const std::vector<std::string> kWays{"loss x <rest>", "wipe x rest", "core/a.cpp:1 never holds: x"};

/// A results file of a shard whose first `ran` seeds passed. The first two had a check skipped, and
/// the second was also inconclusive.
std::string ledger_results(const ShardIdentity& identity, u64 ran,
                           const std::vector<u64>& fault_coverage) {
  const u64 first = snowflk::host::seeds_of(identity).first;
  ShardTotals cumulative{
      .ran = 2, .passed = 2, .digests = {}, .convergence_exempt = 2, .undecided = 1};
  cumulative.fault_coverage = fault_coverage;
  std::string text = shard_header_line(identity, 1) + "\n";
  if (identity.fault_coverage != 0) text += counters_line(kWays) + "\n";
  text += progress_line({.cumulative = cumulative,
                         .partly_checked = {.convergence_exempt = {first, first + 1},
                                            .undecided = {first + 1}}}) +
          "\n";
  cumulative.ran = ran;
  cumulative.passed = ran;
  return text + progress_line({.cumulative = cumulative}) + "\n";
}

TEST_CASE("a campaign counts what a swarm of its seeds counts, and names the same seeds") {
  const Scratch scratch;
  const Ran swarm = snowflk(scratch, "sim swarm " + partly_checked_worlds() + " --ledger l");
  REQUIRE(swarm.exit == 0);
  const Ran campaign = snowflk(scratch, campaign_named("a") + " --twice 50%");
  REQUIRE(campaign.exit == 0);
  const ShardFile file = parsed(read_whole_file(results_path(scratch, "a")));
  const std::string last = lines_of(swarm.out).back();
  REQUIRE(file.cumulative.convergence_exempt > 0);
  REQUIRE(file.cumulative.undecided > 0);
  CHECK(file.cumulative.convergence_exempt == number_behind(last, "excused"));
  CHECK(file.cumulative.undecided == number_behind(last, "undecided"));
  CHECK(file.partly_checked.convergence_exempt.size() == file.cumulative.convergence_exempt);
  CHECK(file.partly_checked.undecided == seeds_with(swarm.out, " undecided=1"));

  const std::string json = read_whole_file(scratch.path("l"));
  REQUIRE(file.counters.size() == file.cumulative.fault_coverage.size());
  u64 met = 0;
  for (std::size_t way = 0; way < file.counters.size(); ++way) {
    CAPTURE(file.counters[way]);
    const u64 count = file.cumulative.fault_coverage[way];
    if (contains(file.counters[way], " x ")) {
      CHECK(count == count_in(json, file.counters[way]));
      met += count;
    } else {
      CHECK(count <= 60);  // seeds
      CHECK((count == 0) == contains(swarm.out, "never hit: " + file.counters[way] + "\n"));
    }
  }
  CHECK(met > 10'000);
  const u64 unhit_counters = number_behind(lines_of(campaign.out).back(), "never");
  CHECK(unhit_counters == count_zero_counters(file.cumulative.fault_coverage));
  CHECK(contains(swarm.out, " never=" + std::to_string(unhit_counters) + "\n"));
}

TEST_CASE("coverage of shards that were killed, resumed and merged twice counts each seed once") {
  const Scratch scratch;
  REQUIRE(snowflk(scratch, campaign_named("k") + " --out whole").exit == 0);
  const std::string line = campaign_named("k") + " --shard 0/1";
  std::istringstream words{line};
  const std::vector<std::string> arguments{std::istream_iterator<std::string>{words}, {}};
  int kills = 0;
  int exit = -1;
  while (exit != 0 && kills < 30) {
    const snowflk::testing::Started started{scratch, arguments};
    // Each try may take longer than the last, so that the loop ends on a machine of any speed.
    std::this_thread::sleep_for(std::chrono::milliseconds{40 + 25 * kills});
    started.kill(kills % 3 == 2 ? SIGTERM : SIGKILL);
    exit = started.wait();
    CAPTURE(exit, read_whole_file(scratch.path("stderr")));
    kills += 1;
    const bool stopped = exit == 128 + SIGKILL || exit == 128 + SIGTERM || exit == 8;
    REQUIRE((exit == 0 || stopped));
  }
  REQUIRE(snowflk(scratch, line).exit == 0);
  CHECK(kills > 2);
  const std::string whole =
      read_whole_file(scratch.path("whole/k/shard-00000-of-00001/results.ndjson"));
  CHECK(timeless(read_whole_file(results_path(scratch, "k"))) == timeless(whole));

  // The same holds for every prefix of the file, even one cut in the line of coverage point names.
  Prng prng{3, 0, 0};
  const std::size_t begin = whole.find('\n') + 1;
  const std::size_t ways = whole.find('\n', begin) + 1;
  for (const std::size_t bytes : {begin, begin + 9, ways, ways + prng.below(whole.size() - ways)}) {
    CAPTURE(bytes);
    std::ofstream{results_path(scratch, "k"), std::ios::binary | std::ios::trunc}
        << whole.substr(0, bytes);
    std::filesystem::remove(scratch.path("campaigns/k/shard-00000-of-00001/state.json"));
    CHECK(snowflk(scratch, line).exit == 0);
    CHECK(timeless(read_whole_file(results_path(scratch, "k"))) == timeless(whole));
  }

  for (const std::string shard : {"0/2", "1/2"}) {
    REQUIRE(snowflk(scratch, campaign_named("two") + " --shard " + shard).exit == 0);
  }
  const std::string half = results_path(scratch, "two", "00001-of-00002");
  const auto sums =
      merged_of({half, results_path(scratch, "two", "00000-of-00002"), half}).campaigns();
  REQUIRE(sums.size() == 1);
  const ShardFile file = parsed(whole);
  CHECK(sums[0].totals.fault_coverage == file.cumulative.fault_coverage);
  CHECK(sums[0].totals.convergence_exempt == file.cumulative.convergence_exempt);
  CHECK(sums[0].totals.undecided == file.cumulative.undecided);
  CHECK(sums[0].partly_checked.undecided == file.partly_checked.undecided);
}

TEST_CASE("a shard resumes with fault coverage if and only if it started with it") {
  const Scratch scratch;
  const std::string with = "sim campaign run --mode lite --count 2 --ledger --name ";
  const std::string without = "sim campaign run --mode lite --count 2 --name ";
  REQUIRE(snowflk(scratch, with + "w").exit == 0);
  REQUIRE(snowflk(scratch, without + "o").exit == 0);
  CHECK(contains(snowflk(scratch, with + "o").err, "holds results recorded without --ledger\n"));
  CHECK(contains(snowflk(scratch, without + "w").err,
                 "holds results with fault coverage: add --ledger to resume them\n"));
  const std::string path = results_path(scratch, "w");
  const std::string whole = read_whole_file(path);
  std::ofstream{path} << changed(whole, "loss x election", "loss x elections");
  CHECK(contains(snowflk(scratch, with + "w").err,
                 ": its fault coverage counters differ from this build's"));
  std::ofstream{path} << changed(changed(whole, "campaign/2", "campaign/1"), "\"ledger\"", "\"x\"");
  CHECK(contains(snowflk(scratch, with + "w").err, ":2: "));
  const auto one = changed(read_whole_file(results_path(scratch, "o")), "campaign/2", "campaign/1");
  std::ofstream{results_path(scratch, "o")} << one;
  CHECK(contains(snowflk(scratch, without + "o").err, "holds results of format 1, not 2\n"));
  CHECK(read_whole_file(results_path(scratch, "o")) == one);
}

TEST_CASE("a line that contradicts what it counts is refused") {
  const std::string good = ledger_results(ledger_identity(0), 90, {5, 0, 2});
  CHECK(refused(good).empty());
  const auto why = [&](const std::string& from, const std::string& to) {
    return refused(changed(good, from, to));
  };
  const std::string unnamed = R"(the "excused" or "undecided" count does not match its seed list)";
  const std::string elsewhere =
      R"(the "excused" or "undecided" list has seeds that are out of order or out of range)";
  CHECK(contains(why(R"("excused":[1,2])", R"("excused":[1])"), "r:3: " + unnamed));
  CHECK(contains(why(R"("undecided":[2])", R"("undecided":[])"), "r:3: " + unnamed));
  CHECK(contains(why(R"(,"weak":)", R"(,"weaker":)"), "r:3: " + unnamed));
  CHECK(contains(why(R"("excused":[1,2])", R"("excused":[2,1])"), "r:3: " + elsewhere));
  CHECK(contains(why(R"("excused":[1,2])", R"("excused":[2,2])"), "r:3: " + elsewhere));
  CHECK(contains(why(R"("undecided":[2])", R"("undecided":[3])"), "r:3: " + elsewhere));
  CHECK(contains(why(R"("undecided":[2])", R"("undecided":[0])"), "r:3: " + elsewhere));
  const std::string no_line = "r:3: invalid line in campaign results";
  CHECK(contains(why(R"("excused":2)", R"("excused":3)"), no_line));  // only two seeds have run
  CHECK(contains(why(R"("undecided":1)", R"("undecidee":1)"), no_line));
  CHECK(contains(why("[5,0,2]", "[5,0]"), no_line));
  CHECK(contains(why("[5,0,2]", "[5,0,2,1]"), no_line));
  CHECK(contains(why("[5,0,2]", "[5,-1,2]"), no_line));
  CHECK(contains(why("[5,0,2]", "[5,1,2]"),
                 "r:4: the cumulative counts are lower than on the previous line"));
  CHECK(contains(why(R"("wipe x rest",)", ""), "r:2: expected the fault coverage counter names"));
  CHECK(contains(why(R"("ledger":3)", R"("ledger":2)"),
                 "r:2: expected the fault coverage counter names"));

  // A listed passing seed must not have failed, and must have run since the previous line.
  const ShardIdentity identity = ledger_identity(0, 0);
  ShardTotals cumulative{
      .ran = 3, .passed = 2, .failed = 1, .digests = {}, .convergence_exempt = 1};
  const CampaignFailure failure{.seed = 3,
                                .signature = "s",
                                .verdict = "v",
                                .property = "p",
                                .sentence = "s",
                                .digest = "d",
                                .repro = "r",
                                .file = ""};
  const auto with = [&](u64 convergence_exempt) {
    return refused(shard_header_line(identity, 1) + "\n" +
                   progress_line({.failure = failure,
                                  .cumulative = cumulative,
                                  .partly_checked = {.convergence_exempt = {convergence_exempt}}}) +
                   "\n");
  };
  CHECK(with(2).empty());
  CHECK(contains(with(3), "r:2: a seed is recorded as both failed and passed"));
  const std::string twice = good +
                            progress_line({.cumulative = {.ran = 91,
                                                          .passed = 91,
                                                          .digests = {},
                                                          .convergence_exempt = 3,
                                                          .undecided = 1,
                                                          .fault_coverage = {5, 0, 2}},
                                           .partly_checked = {.convergence_exempt = {2}}}) +
                            "\n";
  CHECK(contains(refused(twice), "r:5: " + elsewhere));
}

TEST_CASE("merged fault coverage is a union, and lists its counters once per campaign") {
  const Scratch scratch;
  std::vector<std::string> files;
  files.push_back(scratch.file("a", ledger_results(ledger_identity(0), 100, {5, 0, 0})));
  files.push_back(scratch.file("b", ledger_results(ledger_identity(1), 90, {1, 0, 7})));
  files.push_back(
      scratch.file("c", shard_header_line(ledger_identity(2), 1) + "\n"));  // header only
  files.push_back(scratch.file("d", ledger_results(ledger_identity(1, 0), 100, {})));
  const std::string once = to_text(merged_of(files));
  std::ranges::reverse(files);
  CHECK(to_text(merged_of(files)) == once);
  const std::string left = scratch.file("left", to_text(merged_of({files[0], files[3]})));
  const std::string right = scratch.file("right", to_text(merged_of({files[2], files[1]})));
  CHECK(to_text(merged_of({right, left, right, files[2]})) == once);
  const auto named = lines_of(once);
  CHECK(std::ranges::count_if(named, [](const auto& line) { return contains(line, "wipe x"); }) ==
        1);

  const MergedResults merged = merged_of({left, right});
  const auto sums = merged.campaigns();
  REQUIRE(sums.size() == 2);
  const CampaignTotals& sum = sums[0].identity.fault_coverage == 3 ? sums[0] : sums[1];
  CHECK(sum.totals.fault_coverage == std::vector<u64>{6, 0, 7});
  CHECK(sum.unhit_counters == std::vector<std::string>{"wipe x rest"});
  CHECK(sum.totals.convergence_exempt == 4);
  CHECK(sum.totals.undecided == 2);
  CHECK(sum.partly_checked.convergence_exempt == std::vector<u64>{1, 2, 101, 102});
  CHECK(sum.partly_checked.undecided == std::vector<u64>{2, 102});
  const std::string summary = summary_of(merged);
  CHECK(contains(summary, "ledger: campaign=c ways=3 hit=2 never=1\n"));
  CHECK(contains(summary, " passed=190 failed=0 not_run=210 excused=4 undecided=2\n"));
  CHECK(summary.ends_with(" kinds=0 not_run=510 excused=6 undecided=3\n"));
  const std::string html = html_report(merged);
  CHECK(contains(html, "2 of 3 counters hit, 1 never hit"));
  CHECK(contains(html, "<li><code>wipe x rest</code></li>"));
  CHECK(!contains(html, "<rest>"));
  CHECK(contains(html, "4<br>seeds 1, 2, 101, 102<"));
  CHECK(contains(html, "2<br>seeds 2, 102<"));

  MergedResults other;
  REQUIRE(!merge_results_from(files[3], other));
  const std::string differs = changed(read_whole_file(files[2]), "wipe x rest", "wipe x reads");
  CHECK(merge_results_from(scratch.file("e", differs), other)
            ->message.ends_with("e:2: its fault coverage counters differ from those of another "
                                "shard of this campaign"));
  const auto problem_of = [&](const std::string& text) {
    MergedResults fresh;
    const auto problem = merge_results_from(scratch.file("f", text), fresh);
    return problem ? problem->message.substr(problem->message.rfind("f:")) : "";
  };
  CHECK(problem_of(once).empty());
  const std::string first = once.substr(0, once.find('\n') + 1);
  const std::string unnamed = first + once.substr(once.find('\n', first.size()) + 1);
  CHECK(!problem_of(unnamed).empty());
  CHECK(problem_of(changed(once, R"("wipe x rest",)", "")) ==
        "f:2: invalid line in merged results");
  CHECK(!problem_of(changed(once, R"("undecided":[2])", R"("undecided":[201])")).empty());
  CHECK(!problem_of(changed(once, R"("undecided":[2])", R"("undecided":[])")).empty());
}

TEST_CASE("if many seeds are undecided, the first of them are reported") {
  const Scratch scratch;
  std::vector<u64> seeds(40);
  std::iota(seeds.begin(), seeds.end(), u64{1});
  const ShardTotals cumulative{.ran = 40, .passed = 40, .digests = {}, .undecided = 40};
  const std::string text =
      shard_header_line(ledger_identity(0, 0), 1) + "\n" +
      progress_line({.cumulative = cumulative, .partly_checked = {.undecided = seeds}}) + "\n";
  const std::string merged = scratch.file("m", to_text(merged_of({scratch.file("r", text)})));
  const auto sums = merged_of({merged}).campaigns();
  REQUIRE(sums.size() == 1);
  seeds.resize(kPartlyCheckedPerShard);
  CHECK(sums[0].partly_checked.undecided == seeds);
  CHECK(sums[0].totals.undecided == 40);
  CHECK(contains(html_report(merged_of({merged})), "40<br>seeds 1, 2, 3, "));
  CHECK(contains(html_report(merged_of({merged})), "15, 16, ...<"));
}

TEST_CASE("results of format 1 are merged, and the summary says what they lack") {
  const Scratch scratch;
  // Lines that build 0.1.0 wrote.
  const std::string corpus = SNOWFLK_SOURCE_DIR "/tests/fuzz/corpus/campaign_results/whole.input";
  REQUIRE(contains(read_whole_file(corpus), "snowflk.campaign/1"));
  const MergedResults merged = merged_of({corpus});
  const std::string text = to_text(merged);
  CHECK(!contains(text, "excused"));
  CHECK(to_text(merged_of({scratch.file("m", text)})) == text);
  const std::string older = changed(text, "campaign.merged/2", "campaign.merged/1");
  CHECK(to_text(merged_of({scratch.file("o", older)})) == text);
  const std::string summary = summary_of(merged);
  CHECK(contains(summary,
                 "campaign=c build=0.1.0: these files have an older format, which lacks "
                 "the excused= and undecided= counts\n"));
  CHECK(contains(html_report(merged), "unknown"));
  CHECK(!contains(
      summary_of(merged_of({scratch.file("n", ledger_results(ledger_identity(0), 9, {1, 1, 1}))})),
      "older format"));
}

}  // namespace
}  // namespace snowflk::host

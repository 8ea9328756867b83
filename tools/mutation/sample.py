"""--random: generates mutants by rule, and counts those that the swarm or a unit test kills."""
from dataclasses import dataclass

from . import require
from .mutant import PLANT, Mutant, build_unmutated, mutated, test_program
from .options import Options
from .programs import empty_folder, output, run
from .searches import swarm

UNIT_TEST_TIMEOUT = 300


@dataclass(frozen=True)
class Sample:
    seed: str
    population: int
    mutants: list[Mutant]


def draw(options: Options) -> Sample:
    folder = empty_folder("random")
    seed = options.seed or output("git", "rev-parse", "HEAD",
                                  error="--random needs --seed outside git")
    count = 2 * options.sample + 20  # Some will not compile.
    population = int(output(PLANT, "draw", ".", seed, count, folder))
    paths = sorted(folder.iterdir(), key=lambda path: int(path.stem.removeprefix("R")))
    return Sample(seed, population, [Mutant(path) for path in paths])


def killed_by_unit_test(mutant: Mutant) -> bool:
    """Whether a unit test of the mutated folder fails or hangs."""
    program = test_program("tests/" + mutant.field("place"))
    require(mutant.try_build(program), f"{program} does not build with {mutant.name}")
    return run("timeout", UNIT_TEST_TIMEOUT, mutated(program), "--abort").code != 0


def measure(sample: Sample, options: Options) -> None:
    build_unmutated("snowflk")
    tried = by_swarm = by_unit_tests = 0
    for mutant in sample.mutants:
        if tried == options.sample or not mutant.try_build("snowflk", quiet=True):
            mutant.path.unlink()
            continue
        tried += 1
        outcome, failing_seeds = swarm(mutant, options)
        mutant.binary.unlink()
        if failing_seeds:
            by_swarm += 1
        elif killed_by_unit_test(mutant):
            by_unit_tests += 1
            outcome += "; a unit test kills it"
        print(f"{mutant.name:4} {mutant.field('place'):46} {mutant.field('rule'):23} {outcome}",
              flush=True)
    require(tried == options.sample, f"only {tried} of the drawn mutants compile")
    print(f"seed={sample.seed} places={sample.population} mutants={tried}",
          f"killed_by_swarm={by_swarm} killed_by_unit_tests={by_unit_tests}",
          f"survived_both={tried - by_swarm - by_unit_tests}")

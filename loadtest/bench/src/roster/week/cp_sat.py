"""Drafts the week of task.rs with OR-Tools CP-SAT on one worker. Reads JSON, prints JSON; the argument is its seconds.

One model of the whole week leaves over half of the need uncovered in this time. So CP-SAT first decides, day by day, how many
agents with the same skills work each shift. Then it gives these shifts to the agents, one group at a time.
"""

import json
import math
import sys
import time
from collections import defaultdict
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

import ortools
from ortools.linear_solver import pywraplp
from ortools.sat.python import cp_model

DAY = 96
DAYS = range(7)
# The quarter-hours after midnight that a day's late shifts are to cover.
NIGHT = 24
# The share of the time for the numbers of shifts.
COUNTING_SHARE = 0.85
# Of this time, by day: the busy days take longest.
DAY_WEIGHTS = [3, 3, 3, 3, 1.5, 1, 1]

# The best of eight settings that were tried for the numbers of shifts. The defaults miss seven times as much.
COUNTING_PARAMETERS = """
    search_branching: LP_SEARCH  cut_level: 0  add_lp_constraints_lazily: false  root_lp_iterations: 100000
    cp_model_presolve: false  cp_model_probing_level: 0  absolute_gap_limit: 12
"""

type Row = list[int | None]
# By a group's skills, day and shift. The values are numbers, or variables of either library.
type Counts = dict[tuple[int, int, int], Any]


@dataclass
class Agent:
    skills: int
    work_count_max: int
    leave_days: list[int]


@dataclass
class Shift:
    start: int
    end: int
    breaks: list[int]

    def on_queue(self, day: int) -> list[int]:
        return [day * DAY + it for it in range(self.start, self.end) if it not in self.breaks]


class Week:
    def __init__(self) -> None:
        task = json.load(sys.stdin)
        self.agents = [Agent(**it) for it in task["agents"]]
        self.shifts = [Shift(**it) for it in task["shifts"]]
        self.needs: dict[int, list[int]] = {it["skills"]: it["counts"] for it in task["needs"]}
        self.rest: int = task["rest_count_min"]
        self.day_count_max: int = task["day_count_max"]
        self.lengths = [len(it.on_queue(0)) for it in self.shifts]
        self.groups: dict[int, list[Agent]] = defaultdict(list)
        for agent in self.agents:
            self.groups[agent.skills].append(agent)
        self.covering: dict[int, list[tuple[int, int]]] = defaultdict(list)
        for day in DAYS:
            for nth, shift in enumerate(self.shifts):
                for at in shift.on_queue(day):
                    self.covering[at].append((day, nth))

    def conflicts(self) -> list[tuple[list[int], list[int]]]:
        """Shifts of a day and of the next, of which one agent can work one at most."""
        pairs = []
        for start in sorted({it.start for it in self.shifts}):
            late = [nth for nth, it in enumerate(self.shifts) if it.end + self.rest > DAY + start]
            pairs.append((late, [nth for nth, it in enumerate(self.shifts) if it.start <= start]))
        return [it for it in pairs if it[0]]

    def add_day(self, counts: Counts, day: int, variable: Callable[[int], Any], add: Callable[[Any], Any]) -> None:
        """Adds a day's numbers of shifts, with limits that every legal roster keeps."""
        for skills, agents in self.groups.items():
            today = [variable(len(agents)) for _ in self.shifts]
            counts |= {(skills, day, nth): it for nth, it in enumerate(today)}
            add(sum(today) <= sum(day not in it.leave_days for it in agents))
            for late, early in self.conflicts() if day else []:
                add(sum(counts[skills, day - 1, it] for it in late) + sum(today[it] for it in early) <= len(agents))

    def add_missing(
        self, counts: Counts, quarters: Iterable[int], variable: Callable[[int], Any], add: Callable[[Any], Any]
    ) -> Any:
        """The missing agents of some quarter-hours. Those that the same shifts cover share their sums."""
        missing, present = [], {}
        for at in quarters:
            shifts = tuple(self.covering[at])
            if shifts not in present:
                groups = {skills: variable(len(agents)) for skills, agents in self.groups.items()}
                for skills, it in groups.items():
                    add(it == sum(counts.get((skills, day, nth), 0) for day, nth in shifts))
                present[shifts] = {wanted: variable(len(self.agents)) for wanted in self.needs}
                for wanted, able in present[shifts].items():
                    add(able == sum(it for skills, it in groups.items() if skills & wanted))
            missing.append(variable(len(self.agents)))
            for wanted, need in self.needs.items():
                add(missing[-1] + present[shifts][wanted] >= need[at])
        return sum(missing)

    def work(self, counts: Counts, skills: int) -> Any:
        return sum(self.lengths[nth] * it for (group, _, nth), it in counts.items() if group == skills)

    def lower_bound(self) -> int:
        """The optimum of the whole week's linear relaxation. It is not timed."""
        solver = pywraplp.Solver.CreateSolver("HIGHS_LP")
        counts: Counts = {}

        def variable(most: int) -> Any:
            return solver.NumVar(0, most, "")

        for day in DAYS:
            self.add_day(counts, day, variable, solver.Add)
        for skills, agents in self.groups.items():
            solver.Add(self.work(counts, skills) <= sum(it.work_count_max for it in agents))
        solver.Minimize(self.add_missing(counts, range(7 * DAY + NIGHT), variable, solver.Add))
        solver.SetSolverSpecificParametersAsString("solver=ipm\noutput_flag=false")
        if solver.Solve() != pywraplp.Solver.OPTIMAL:
            sys.exit("the linear relaxation was not solved")
        return math.ceil(float(solver.Objective().Value()) - 0.01)

    def count_shifts(self, given: Counts, day: int, seconds: float) -> Counts:
        """A day's numbers of shifts, within its share of the hours that are left. Without a solution, the last day's."""
        model, counts, total = cp_model.CpModel(), dict(given), self.needs[max(self.needs)]

        def variable(most: int) -> Any:
            return model.new_int_var(0, most, "")

        self.add_day(counts, day, variable, model.add)
        first, end = day * DAY + (NIGHT if day else 0), (day + 1) * DAY + NIGHT
        for skills, agents in self.groups.items():
            worked = self.work(given, skills)
            left = sum(it.work_count_max for it in agents) - worked
            share = round(left * sum(total[first:end]) / sum(total[first:]) / min(self.lengths)) * min(self.lengths)
            model.add(self.work(counts, skills) <= worked + share)
        model.minimize(self.add_missing(counts, range(day * DAY, end), variable, model.add))
        solver = solve(model, seconds, COUNTING_PARAMETERS)
        today = [key for key in counts if key[1] == day]
        if not solver:
            return given | {key: given.get((key[0], day - 1, key[2]), 0) for key in today}
        return given | {key: solver.value(counts[key]) for key in today}

    def assign(self, skills: int, counts: Counts, seconds: float) -> list[Row]:
        """Gives a group's agents as much as possible of its shifts."""
        model, wanted = cp_model.CpModel(), {key[1:]: it for key, it in counts.items() if key[0] == skills and it}
        rows, conflicts = [], self.conflicts()
        for agent in self.groups[skills]:
            free = [(day, nth) for day, nth in wanted if day not in agent.leave_days]
            row = {key: model.new_bool_var("") for key in free}
            for day in DAYS:
                model.add_at_most_one(it for key, it in row.items() if key[0] == day)
                for late, early in conflicts:
                    keys = [(day, it) for it in late] + [(day + 1, it) for it in early]
                    model.add_at_most_one(row[it] for it in keys if it in row)
            model.add(sum(self.lengths[nth] * it for (_, nth), it in row.items()) <= agent.work_count_max)
            model.add(sum(row.values()) <= self.day_count_max)
            rows.append(row)
        for key, count in wanted.items():
            model.add(sum(row[key] for row in rows if key in row) <= count)
        model.maximize(sum(self.lengths[nth] * it for row in rows for (_, nth), it in row.items()))
        solver = solve(model, seconds)
        chosen = [dict(key for key, it in row.items() if solver and solver.value(it)) for row in rows]
        return [[it.get(day) for day in DAYS] for it in chosen]


def solve(model: cp_model.CpModel, seconds: float, parameters: str = "") -> cp_model.CpSolver | None:
    solver = cp_model.CpSolver()
    solver.parameters.num_workers = 1
    solver.parameters.max_time_in_seconds = max(seconds, 0.1)
    solver.parameters.merge_text_format(parameters)
    status = solver.solve(model)
    return solver if status in (cp_model.OPTIMAL, cp_model.FEASIBLE) else None


def main() -> None:
    week, seconds = Week(), float(sys.argv[1])
    end, left, rows = time.monotonic() + seconds, len(week.agents), {}
    counts: Counts = {}
    for day in DAYS:
        counting = end - seconds * (1 - COUNTING_SHARE) - time.monotonic()
        counts = week.count_shifts(counts, day, counting * DAY_WEIGHTS[day] / sum(DAY_WEIGHTS[day:]))
    # Small groups end early, and leave their time to the large ones.
    for skills, agents in sorted(week.groups.items(), key=lambda it: len(it[1])):
        rows[skills] = iter(week.assign(skills, counts, (end - time.monotonic()) * len(agents) / left))
        left -= len(agents)
    answer = {
        "version": ortools.__version__,
        "rows": [next(rows[it.skills]) for it in week.agents],
        "missing_count_min": week.lower_bound(),
    }
    print(json.dumps(answer))


main()

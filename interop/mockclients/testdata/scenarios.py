"""The parts that the scenarios of both Python libraries share. See scenarios_test.go."""

import os
import sys
import threading
from collections.abc import Callable

ADDRESS = sys.argv[1]
POLL = 0.1  # seconds


class Scenario:
    """A subclass has a method for each scenario."""

    def __init__(self, library: str, scenario: str) -> None:
        self.scenario = scenario
        self.protocol = "consumer" if scenario.endswith(".consumer") else "classic"
        self.name = f"{library}-{scenario}"  # of the topic, the group and the transactional id

    def create(self) -> None:
        """Creates the topic with two partitions, and waits until the broker describes it."""
        raise NotImplementedError

    def error_name(self, error: Exception) -> str:
        return type(error).__name__

    def report(self, fact: str, value: object) -> None:
        os.write(1, f"{self.scenario}\t{fact}\t{value}\n".encode())

    def attempt(self, fact: str, call: Callable[[], object]) -> None:
        """Reports the result of a call, or the name of Kafka's error."""
        try:
            self.report(fact, call())
        except (TypeError, AttributeError):  # mistakes of the scenario would be equal for both brokers
            raise
        except Exception as error:  # noqa: BLE001 - the error is the result
            self.report(fact, self.error_name(error))

    def play(self) -> None:
        try:
            self.create()
            getattr(self, self.scenario.split(".")[0])()
            self.report("end", "ok")
        except Exception as error:  # noqa: BLE001 - the error is the result
            self.report("end", repr(error))


def main(library: str, kind: type[Scenario]) -> None:
    threads = [threading.Thread(target=kind(library, scenario).play) for scenario in sys.argv[2:]]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    os._exit(0)  # clients that have failed on purpose would delay the end

"""Calls the example bot through a real cluster, with Piper's speech: `calls.py TRUNKLINE WHISPER PIPER FOLDER`.

TRUNKLINE is the program. WHISPER and PIPER are the folders that the `ready` scripts of quality and media print.
The logs stay in FOLDER. Run it with the Python that `ready` prints.
"""

import base64
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import time
import traceback
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any, TypeVar

import requests
from line import Line, ulaw_of, wav_of
from websockets.exceptions import InvalidStatus
from websockets.sync.client import connect

HERE = Path(__file__).resolve().parent
SCENARIOS = HERE.parents[2] / "crates" / "rig" / "sipp"
LOOPBACK = "127.0.0.1"
PATIENCE_SECS = 90
COMPANY = "/v1/companies/cmp_aurora"
AGENT = "/v1/agents/agt_anna"
TOKEN = "test-bot-token"
QUESTION = "Can I take a suitcase on my flight?"
ARTICLES = {
    "luggage.md": "# Luggage\n\nEach **passenger** can take one suitcase on a flight. A second one costs forty euros. Skis are free.\n",
    "refunds.md": "# Refunds\n\nWe return your money within ten days. Ask before the flight.\n",
}

T = TypeVar("T")


def until(what: str, ask: Callable[[], T | None]) -> T:
    deadline, seen = time.monotonic() + PATIENCE_SECS, "nothing"
    while time.monotonic() < deadline:
        try:
            if answer := ask():
                return answer
        except OSError as error:
            seen = str(error)
        time.sleep(0.2)
    raise TimeoutError(f"{what} did not come within {PATIENCE_SECS} s; the last error: {seen}")


def free_port(kind: socket.SocketKind = socket.SOCK_STREAM) -> int:
    with socket.socket(type=kind) as probe:
        probe.bind((LOOPBACK, 0))
        return int(probe.getsockname()[1])


def listens(port: int) -> bool:
    with socket.create_connection((LOOPBACK, port)):
        return True


class Centre:
    """A cluster, the bot, their speech servers and one agent. The exit stack ends all processes."""

    def __init__(self, stack: ExitStack, program: Path, whisper: Path, piper: Path, folder: Path) -> None:
        self.stack, self.folder, self.call_count = stack, folder, 0
        self.hang_ups = ExitStack()
        whisper_port, piper_port, bot_port = free_port(), free_port(), free_port()
        self.whisper_url = f"http://{LOOPBACK}:{whisper_port}/v1/audio/transcriptions"
        self.piper_url = f"http://{LOOPBACK}:{piper_port}/synthesize"
        self.bot_url = f"ws://{LOOPBACK}:{bot_port}/"
        self.start(
            "whisper",
            [whisper / "whisper-server", "-m", whisper / "ggml-tiny-q8.bin", "-t", 1, "-nlp", "--host", LOOPBACK]
            + ["--port", whisper_port, "--inference-path", "/v1/audio/transcriptions"],
        )
        self.start(
            "piper",
            [piper / "bin/python", "-m", "piper.http_server", "-m", piper / "en_US-ljspeech-medium.onnx"]
            # Without noise, a text always sounds the same.
            + ["--noise-scale", 0, "--noise-w-scale", 0, "--host", LOOPBACK, "--port", piper_port],
        )
        self.start_cluster(program)
        self.bot = self.start(
            "bot",
            [sys.executable, HERE.parent / "bot.py"],
            BOT_PORT=str(bot_port),
            BOT_TOKEN=TOKEN,
            BOT_API_KEY="test-alpha-key",
            BOT_TRUNKLINE_URL=self.gateway,
            BOT_WHISPER_URL=f"http://{LOOPBACK}:{whisper_port}/v1",
            BOT_PIPER_URL=self.piper_url,
            BOT_LOG="DEBUG",
        )
        for path, text in ARTICLES.items():
            article = {"path": path, "content": base64.b64encode(text.encode()).decode(), "language": "en"}
            self.api(f"{COMPANY}/articles:import", article)
        self.agent = self.start_agent()
        until("the servers' ports", lambda: all(map(listens, [whisper_port, piper_port, bot_port])))

    def start(self, name: str, command: list[object], **variables: str) -> subprocess.Popen[bytes]:
        with open(self.folder / f"{name}.out", "wb") as out, open(self.folder / f"{name}.log", "wb") as log:
            process = subprocess.Popen(
                list(map(str, command)),
                cwd=self.folder,
                env=os.environ | variables,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=log,
            )
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        return process

    def start_cluster(self, program: Path) -> None:
        tokens = self.folder / "tokens"
        tokens.mkdir()
        (tokens / f"cmp_aurora.{LOOPBACK}").write_text(TOKEN)
        command: list[object] = [program, "dev", "--data", "data"]
        command += [f"--{name}={LOOPBACK}:0" for name in ("http", "sip", "ops")]
        command += ["--set", f"media.lookup_networks={LOOPBACK}", "--set", f"media.lookup_token_dir={tokens}"]
        self.start("trunkline", [*command, "--set", f"quality.speech.url={self.whisper_url}"])
        addresses = json.loads(until("the cluster's addresses", (self.folder / "trunkline.out").read_text))
        self.gateway, self.sip = f"http://{addresses['http']}", addresses["sip"]
        document = self.folder / "operator.yaml"
        document.write_text((HERE / "operator.yaml").read_text().replace("BOT_URL", self.bot_url))
        applied = self.start("apply", [program, "apply", "-f", document, "--data", "data"], TRUNKLINE_AUTHOR="test")
        assert applied.wait(PATIENCE_SECS) == 0, (self.folder / "apply.log").read_text()

    def start_agent(self) -> Line:
        line, port = self.line(), free_port(socket.SOCK_DGRAM)
        scenario = self.folder / "phone.xml"
        scenario.write_text((SCENARIOS / "phone.xml").read_text().replace("[media_port]", str(line.port)))
        (self.folder / "plan.csv").write_text("SEQUENTIAL\n0;0;4\n")
        self.sipp("phone", scenario, port, "-inf plan.csv -key payload_type 0 -key codec PCMU")
        flags = f"-m 1 -s 2001 -au 2001 -ap test-2001 -key phone_port {port} {self.sip}"

        def register() -> bool:
            sipp = self.sipp("register", SCENARIOS / "register.xml", free_port(socket.SOCK_DGRAM), flags)
            return sipp.wait(PATIENCE_SECS) == 0

        until("the phone's registration", register)
        self.api(f"{AGENT}:signIn", {})
        self.api(f"{AGENT}:goReady", {})
        return line

    def sipp(self, name: str, scenario: Path, port: int, flags: str) -> subprocess.Popen[bytes]:
        common = f"-i {LOOPBACK} -mi {LOOPBACK} -ci {LOOPBACK} -p {port} -nostdin -aa -trace_msg -message_file {name}.sip"
        return self.start(name, ["sipp", "-sf", scenario, *common.split(), *flags.split()])

    def line(self) -> Line:
        line = Line()
        self.stack.callback(line.closed.set)
        return line

    def api(self, path: str, body: object = None) -> Any:
        """GET, or POST with a body. It retries, because each service learns of a change a moment later."""

        def ask() -> list[Any]:
            method, headers = "GET" if body is None else "POST", {"Authorization": "Bearer test-operator-key"}
            response = requests.request(method, self.gateway + path, json=body, headers=headers, timeout=PATIENCE_SECS)
            if not response.ok:
                raise OSError(response.text)
            return [response.json()]

        return until(path, ask)[0]

    def say(self, line: Line, text: str) -> None:
        line.play(ulaw_of(requests.post(self.piper_url, json={"text": text}, timeout=PATIENCE_SECS).content))
        until(f"the end of '{text}'", lambda: not line.outgoing)

    def hear(self, line: Line, pattern: str) -> str:
        """Transcribes what arrives until it matches, and returns all of it."""
        heard: list[str] = []

        def matches() -> bool:
            while not line.utterances.empty():
                files = {"file": ("heard.wav", wav_of(line.utterances.get()))}
                heard.extend(requests.post(self.whisper_url, files=files, timeout=PATIENCE_SECS).json()["text"].split())
            if not re.search(pattern, " ".join(heard), re.IGNORECASE):
                raise OSError(f"heard only: {' '.join(heard)}")
            return True

        until(f"speech with '{pattern}'", matches)
        return " ".join(heard)


class Call:
    """A caller that has heard the greeting and asked a question."""

    def __init__(self, centre: Centre, question: str) -> None:
        centre.call_count += 1
        self.centre, self.line, self.port = centre, centre.line(), free_port(socket.SOCK_DGRAM)
        self.call_id = f"call-{centre.call_count}"
        # Each call has its own number, or it would count as a repeat of the one before.
        flags = f"-m 1 -s +493023125100 -key caller +49302312590{centre.call_count} -key audio_port {self.line.port}"
        flags += f" -cid_str {self.call_id} -recv_timeout 600000 {centre.sip}"
        self.sipp = centre.sipp(self.call_id, SCENARIOS / "caller.xml", self.port, flags)
        centre.hang_ups.callback(self.hang_up)
        centre.hear(self.line, "question")
        centre.say(self.line, question)
        self.contact_id = until("the contact", self.find_contact)

    def find_contact(self) -> str | None:
        contacts = self.centre.api(f"{COMPANY}/contacts").get("contacts", [])
        return next((it["contactId"] for it in contacts if it["sipCallId"] == self.call_id), None)

    def note_at_desk(self) -> str:
        """Waits until the agent has answered."""
        desk = f"{AGENT}/contacts/{self.contact_id}"
        until("the agent's answer", lambda: int(self.centre.api(desk)["contact"].get("connectedAtMs", 0)))
        return str(self.centre.api(desk)["contact"]["about"]["subject"])

    def hang_up(self) -> None:
        request = f"HANGUP sip:caller SIP/2.0\r\nTo: <sip:caller>\r\nCall-ID: {self.call_id}\r\nCSeq: 1 HANGUP\r\n\r\n"
        if self.sipp.poll() is None:
            with socket.socket(type=socket.SOCK_DGRAM) as sender:
                sender.sendto(request.encode(), (LOOPBACK, self.port))

    def result(self) -> str:
        """Waits for the end of the call, and returns its result in the report."""
        assert self.sipp.wait(PATIENCE_SECS) == 0
        self.line.closed.set()

        def reported() -> str | None:
            calls = self.centre.api(f"{COMPANY}/bots/calls").get("calls", [])
            return next((it["result"] for it in calls if it["contactId"] == self.contact_id), None)

        return until("the call in the report", reported)

    def transcript(self, recording: int) -> list[tuple[str, str]]:
        """The speaker and the text of each line."""
        path = f"{COMPANY}/contacts/{self.contact_id}/recording/transcript?recording={recording}"
        until("the transcript", lambda: self.centre.api(path)["state"] == "TRANSCRIPT_STATE_READY")
        return [
            ("caller" if it.get("byCustomer") else "bot" if it.get("byBot") else it["agentId"], it["text"])
            for it in self.centre.api(path)["transcript"]["lines"]
        ]


def a_wrong_signature_is_refused(centre: Centre) -> None:
    for headers in ({}, {"X-Twilio-Signature": base64.b64encode(bytes(20)).decode()}):
        try:
            connect(centre.bot_url, additional_headers=headers).close()
        except InvalidStatus as refusal:
            assert refusal.response.status_code == 403
        else:
            raise AssertionError(f"the bot accepted {headers}")


def an_unclear_reply_is_reprompted_and_a_spoken_yes_resolves_the_call(centre: Centre) -> None:
    call = Call(centre, QUESTION)
    answer = centre.hear(call.line, "press.*press")
    assert "passenger" in answer and "free" not in answer, answer
    centre.say(call.line, "Let me think about it.")
    centre.hear(call.line, "please press")
    centre.say(call.line, "Yes.")
    centre.hear(call.line, "good.?bye")
    assert call.result() == "pending"
    results = centre.api(f"{COMPANY}/bots")["total"]["results"]
    assert [int(it["callCount"]) for it in results if it["result"] == "pending"] == [1], results


def key_1_interrupts_the_answer_and_resolves_the_call(centre: Centre) -> None:
    call = Call(centre, QUESTION)
    until("the start of the answer", lambda: call.line.heard)
    call.line.press(1)
    heard = centre.hear(call.line, "good.?bye")
    assert "press" not in heard, heard
    assert call.result() == "pending"


def key_2_hands_over_with_a_note_and_both_parts_are_transcribed(centre: Centre) -> None:
    call = Call(centre, QUESTION)
    centre.hear(call.line, "press.*press")
    call.line.press(2)
    centre.hear(call.line, "for an agent")
    note = call.note_at_desk()
    assert "suitcase" in note, note
    centre.say(centre.agent, "Good morning, this is Anna. I see your question.")
    centre.say(call.line, "I would like to bring my bicycle.")
    centre.hear(centre.agent, "bicycle")
    call.hang_up()
    assert call.result() == "handed_over"
    parts = [call.transcript(1), call.transcript(2)]
    print(f"    note: {note}")
    for number, part in enumerate(parts, 1):
        print("\n".join(f"    recording {number}, {speaker}: {text}" for speaker, text in part))
    for part, expected in zip(parts, [{"bot": "passenger", "caller": "suitcase"}, {"agt_anna": "morning", "caller": "bicycle"}]):
        assert {speaker for speaker, _ in part} == set(expected)
        assert all(any(it == speaker and word in text for it, text in part) for speaker, word in expected.items())


def a_question_without_an_article_goes_to_an_agent(centre: Centre) -> None:
    call = Call(centre, "Where is the swimming pool?")
    centre.hear(call.line, "no answer")
    note = call.note_at_desk()
    assert "swimming" in note, note
    call.hang_up()
    assert call.result() == "handed_over"


def the_caller_of_a_killed_bot_reaches_an_agent_with_the_note(centre: Centre) -> None:
    call = Call(centre, QUESTION)
    until("the start of the answer", lambda: call.line.heard)
    centre.bot.kill()
    note = call.note_at_desk()
    assert "suitcase" in note, note
    call.hang_up()
    assert call.result() == "failed"


# The last one leaves no bot.
TESTS = [
    a_wrong_signature_is_refused,
    an_unclear_reply_is_reprompted_and_a_spoken_yes_resolves_the_call,
    key_1_interrupts_the_answer_and_resolves_the_call,
    key_2_hands_over_with_a_note_and_both_parts_are_transcribed,
    a_question_without_an_article_goes_to_an_agent,
    the_caller_of_a_killed_bot_reaches_an_agent_with_the_note,
]


def main() -> int:
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    program, whisper, piper, folder = (Path(it).resolve() for it in sys.argv[1:])
    if (folder / "trunkline.log").exists():
        shutil.rmtree(folder)
    folder.mkdir(parents=True, exist_ok=True)
    failed_count = 0
    with ExitStack() as stack:
        centre = Centre(stack, program, whisper, piper, folder)
        for test in TESTS:
            verdict = "ok"
            # A failed test's caller must not keep the agent busy.
            with centre.hang_ups:
                try:
                    test(centre)
                except (AssertionError, OSError, KeyError, subprocess.TimeoutExpired):
                    traceback.print_exc()
                    verdict, failed_count = "FAILED", failed_count + 1
            print(f"test {test.__name__} ... {verdict}", flush=True)
    print(f"{len(TESTS) - failed_count} passed, {failed_count} failed")
    return 1 if failed_count else 0


if __name__ == "__main__":
    sys.exit(main())

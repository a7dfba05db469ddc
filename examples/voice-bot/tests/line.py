"""The audio of a caller or an agent: RTP with µ-law on a loopback socket. sipp does the signalling."""

import io
import queue
import socket
import struct
import threading
import time
from collections import deque

import numpy as np
import soundfile
import soxr

RATE = 8_000
FRAME_LEN = 160
FRAME_SECS = FRAME_LEN / RATE
SILENCE = b"\xff" * FRAME_LEN
PCMU = 0
TELEPHONE_EVENT = 101
# This much quiet ends an utterance.
PAUSE_SECS = 0.8


def ulaw_of(wav: bytes) -> bytes:
    samples, rate = soundfile.read(io.BytesIO(wav))
    out = io.BytesIO()
    soundfile.write(out, 0.7 * soxr.resample(samples, rate, RATE), RATE, format="RAW", subtype="ULAW")
    return out.getvalue()


def wav_of(ulaw: bytes) -> bytes:
    """A WAV file at Whisper's 16 kHz, with a second of silence at its end."""
    samples, _ = soundfile.read(io.BytesIO(ulaw), samplerate=RATE, channels=1, format="RAW", subtype="ULAW")
    out = io.BytesIO()
    soundfile.write(out, soxr.resample(np.pad(samples, (0, RATE)), RATE, 16_000), 16_000, format="WAV")
    return out.getvalue()


def loud(payload: bytes) -> bool:
    """Whether a sample is in the µ-law segments above about -36 dBFS."""
    return any(code & 0x70 < 0x50 for code in payload)


class Line:
    """Sends a packet every 20 ms to the address from which audio last came, and splits that audio into utterances."""

    def __init__(self) -> None:
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind(("127.0.0.1", 0))
        self.socket.setblocking(False)
        self.port: int = self.socket.getsockname()[1]
        self.peer: tuple[str, int] | None = None
        self.utterances: queue.Queue[bytes] = queue.Queue()
        self.heard = bytearray()
        self.loud_at = 0.0
        # The payload type, the frames since the packet's timestamp, and the payload.
        self.outgoing: deque[tuple[int, int, bytes]] = deque()
        self.closed = threading.Event()
        threading.Thread(target=self.run, daemon=True).start()

    def play(self, ulaw: bytes) -> None:
        for at in range(0, len(ulaw), FRAME_LEN):
            self.outgoing.append((PCMU, 0, ulaw[at : at + FRAME_LEN].ljust(FRAME_LEN, b"\xff")))

    def press(self, digit: int) -> None:
        """Sends a digit of 100 ms and three end packets (RFC 4733)."""
        for age in range(7):
            payload = struct.pack("!BBH", digit, 0x8A if age >= 4 else 0x0A, FRAME_LEN * min(age + 1, 5))
            self.outgoing.append((TELEPHONE_EVENT, age, payload))

    def run(self) -> None:
        began, tick = time.monotonic(), 0
        with self.socket:
            while not self.closed.wait(max(0, began + tick * FRAME_SECS - time.monotonic())):
                tick += 1
                self.receive()
                if self.peer:
                    kind, age, payload = self.outgoing.popleft() if self.outgoing else (PCMU, 0, SILENCE)
                    marker = 0x80 if (kind, age) == (TELEPHONE_EVENT, 0) else 0
                    header = struct.pack("!BBHII", 0x80, marker | kind, tick & 0xFFFF, (tick - age) * FRAME_LEN, self.port)
                    self.socket.sendto(header + payload, self.peer)

    def receive(self) -> None:
        while True:
            try:
                packet, source = self.socket.recvfrom(2_000)
            except BlockingIOError:
                break
            if packet[1] & 0x7F == PCMU:
                self.peer, payload = source, packet[12:]
                if loud(payload):
                    self.loud_at = time.monotonic()
                if self.heard or loud(payload):
                    self.heard += payload
        if self.heard and time.monotonic() > self.loud_at + PAUSE_SECS:
            self.utterances.put(bytes(self.heard))
            self.heard.clear()

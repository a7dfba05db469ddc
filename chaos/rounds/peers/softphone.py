"""An agent's phone or a carrier, played by pjsua: one call, in which it plays a tone and reports the tone that it hears.

Commands come as lines on stdin: `second-flow`, `hang-up`. Events go to stdout as lines of JSON:
`registered`, `connected`, `ended`, and `tone` with `hz` for each stretch of audio that is one tone.
"""

import argparse
import array
import itertools
import json
import math
import os
import select
import sys
import time
import uuid
import wave
from pathlib import Path
from typing import BinaryIO

import pjsua2 as pj

RATE = 8000
# Tones are multiples of 50 Hz, so 40 ms hold a whole number of periods.
WINDOW_LEN = 320
TONE_SHARE_MIN = 0.8
WAV_HEADER_LEN = 44
TRANSPORTS = {"udp": pj.PJSIP_TRANSPORT_UDP, "tcp": pj.PJSIP_TRANSPORT_TCP, "tls": pj.PJSIP_TRANSPORT_TLS}


def report(event: str, **fields: int) -> None:
    print(json.dumps({"event": event, "at_ms": int(time.time() * 1000), **fields}), flush=True)


def write_tone(path: Path, hz: int) -> None:
    samples = array.array("h", (int(8000 * math.sin(2 * math.pi * hz * n / RATE)) for n in range(RATE)))
    with wave.open(str(path), "wb") as file:
        file.setparams((1, 2, RATE, 0, "NONE", ""))
        file.writeframes(samples.tobytes())


def tone_of(samples: "array.array[int]") -> int | None:
    """The frequency of a window that is one loud tone: guessed from its zero crossings, confirmed by Goertzel's filter."""
    power = sum(sample * sample for sample in samples)
    if power < len(samples) * 1000**2:
        return None
    crossings = sum((before < 0) != (after < 0) for before, after in itertools.pairwise(samples))
    hz = round(crossings * RATE / (2 * len(samples)) / 50) * 50
    coefficient, last, before = 2 * math.cos(2 * math.pi * hz / RATE), 0.0, 0.0
    for sample in samples:
        last, before = sample + coefficient * last - before, last
    share = 2 * (last * last + before * before - coefficient * last * before) / (power * len(samples))
    return hz if share > TONE_SHARE_MIN else None


class Call(pj.Call):
    def __init__(self, account: "Account", call_id: int = pj.PJSUA_INVALID_ID) -> None:
        super().__init__(account, call_id)
        self.phone = account.phone
        self.phone.calls.append(self)

    def onCallState(self, _: pj.OnCallStateParam) -> None:
        info = self.getInfo()
        if info.state == pj.PJSIP_INV_STATE_CONFIRMED:
            report("connected")
        elif info.state == pj.PJSIP_INV_STATE_DISCONNECTED:
            report("ended", status=info.lastStatusCode)

    def onCallMediaState(self, _: pj.OnCallMediaStateParam) -> None:
        # `media` is valid only while `info` lives.
        info = self.getInfo()
        if any(media.status == pj.PJSUA_CALL_MEDIA_ACTIVE for media in info.media):
            audio = self.getAudioMedia(-1)
            self.phone.player.startTransmit(audio)
            audio.startTransmit(self.phone.recorder)


class Account(pj.Account):
    """One flow to one server. A phone's accounts share an instance id, and differ in reg-id (RFC 5626)."""

    def __init__(self, phone: "Phone", server: str | None, reg_id: int) -> None:
        super().__init__()
        self.phone = phone
        args, config = phone.args, pj.AccountConfig()
        config.idUri = f"sip:{args.user}@{args.address}"
        config.sipConfig.transportId = phone.transport
        config.mediaConfig.transportConfig.boundAddress = args.address
        config.mediaConfig.transportConfig.publicAddress = args.address
        if args.transport == "tls":
            config.mediaConfig.srtpUse = pj.PJMEDIA_SRTP_MANDATORY
        if server is None:
            # A carrier's Contact has the port that it listens on.
            config.natConfig.contactUseSrcPort = 0
            config.natConfig.contactRewriteUse = 0
            config.natConfig.sipOutboundUse = 0
        else:
            config.regConfig.registrarUri = f"sip:{server};transport={args.transport}"
            config.sipConfig.authCreds.append(pj.AuthCredInfo("digest", "*", args.user, 0, args.password))
            instance = f"<urn:uuid:{phone.instance}>"
            config.natConfig.sipOutboundInstanceId = instance
            config.natConfig.sipOutboundRegId = str(reg_id)
            if args.transport == "udp" and args.filtered:
                # pjsua adds these itself only on TCP and TLS.
                config.regConfig.contactParams = f';reg-id={reg_id};+sip.instance="{instance}"'
        self.create(config)

    def onRegState(self, state: pj.OnRegStateParam) -> None:
        if state.code == pj.PJSIP_SC_OK and state.expiration > 0:
            report("registered")

    def onIncomingCall(self, incoming: pj.OnIncomingCallParam) -> None:
        call, response = Call(self, incoming.callId), pj.CallOpParam()
        for status in (pj.PJSIP_SC_RINGING, pj.PJSIP_SC_OK):
            response.statusCode = status
            call.answer(response)


class Phone(pj.Endpoint):
    def __init__(self, args: argparse.Namespace) -> None:
        super().__init__()
        self.args, self.instance, self.connection_lost = args, uuid.uuid4(), False
        # pjsua2 needs its Python objects to stay alive.
        self.calls: list[Call] = []
        self.accounts: list[Account] = []
        self.libCreate()
        config = pj.EpConfig()
        config.logConfig.filename, config.logConfig.level, config.logConfig.consoleLevel = f"{args.files}.log", 4, 0
        config.uaConfig.threadCnt, config.uaConfig.mainThreadOnly = 0, True
        config.medConfig.clockRate, config.medConfig.noVad, config.medConfig.ecTailLen = RATE, True, 0
        self.libInit(config)
        transport = pj.TransportConfig()
        transport.boundAddress = transport.publicAddress = args.address
        if args.transport == "tls":
            transport.tlsConfig.CaListFile, transport.tlsConfig.verifyServer = args.authority, True
        self.transport = self.transportCreate(TRANSPORTS[args.transport], transport)
        self.libStart()
        self.audDevManager().setNullDev()
        for codec in self.codecEnum2():
            self.codecSetPriority(codec.codecId, 128 if codec.codecId.startswith("PCMU") else 0)
        write_tone(Path(f"{args.files}.tone.wav"), args.tone)
        self.player, self.recorder = pj.AudioMediaPlayer(), pj.AudioMediaRecorder()
        self.player.createPlayer(f"{args.files}.tone.wav")
        self.recorder.createRecorder(f"{args.files}.heard.wav")

    def onTransportState(self, change: pj.OnTransportStateParam) -> None:
        self.connection_lost |= change.state == pj.PJSIP_TP_STATE_DISCONNECTED

    def register_at_backup(self, reg_id: int) -> None:
        if self.args.backup and len(self.accounts) == 1:
            self.accounts.append(Account(self, self.args.backup, reg_id))

    def run(self, heard: BinaryIO) -> None:
        args = self.args
        self.accounts.append(Account(self, None if args.call else args.server, 1))
        if args.call:
            uri = f"sip:{args.call}@{args.server};transport={args.transport}"
            Call(self.accounts[0]).makeCall(uri, pj.CallOpParam(True))
        position = WAV_HEADER_LEN
        while True:
            self.libHandleEvents(50)
            if self.connection_lost:
                # As desk phones do with their backup server. The new flow replaces the old one.
                self.register_at_backup(1)
            # The recorder writes a quarter of a second at a time; the newest window stands for it.
            end = os.fstat(heard.fileno()).st_size & ~1
            if end >= position + 2 * WINDOW_LEN:
                position = end
                window = array.array("h", os.pread(heard.fileno(), 2 * WINDOW_LEN, end - 2 * WINDOW_LEN))
                if hz := tone_of(window):
                    report("tone", hz=hz)
            if select.select([sys.stdin], [], [], 0)[0]:
                command = sys.stdin.readline().strip()
                if command == "second-flow":
                    self.register_at_backup(2)
                elif command == "hang-up":
                    self.hangupAllCalls()
                else:
                    return


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--address", required=True, help="the local IP address")
    parser.add_argument("--transport", required=True, choices=TRANSPORTS)
    parser.add_argument("--server", required=True, help="host:port of the media node")
    parser.add_argument("--backup", help="host:port of the other media node")
    parser.add_argument("--authority", default="", help="the CA file for TLS")
    parser.add_argument("--filtered", action="store_true", help="use SIP Outbound on UDP too")
    parser.add_argument("--user", required=True)
    parser.add_argument("--password", default="")
    parser.add_argument("--call", help="as a carrier, call this number instead of registering")
    parser.add_argument("--tone", required=True, type=int, help="in Hz")
    parser.add_argument("--files", required=True, help="the beginning of the paths of log and audio files")
    args = parser.parse_args()
    phone = Phone(args)
    with Path(f"{args.files}.heard.wav").open("rb") as heard:
        phone.run(heard)
    # pjsua2 aborts when Python frees its objects in another order than it expects.
    os._exit(0)


if __name__ == "__main__":
    main()

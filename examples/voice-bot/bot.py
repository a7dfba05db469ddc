"""A voice bot that answers a caller's question from the company's knowledge base. README.md has its settings."""

import asyncio
import html
import os
import re
import sys
from typing import Any
from urllib.parse import quote

import aiohttp
import uvicorn
from fastapi import FastAPI, WebSocket
from loguru import logger
from pipecat.audio.vad.silero import SileroVADAnalyzer
from pipecat.audio.vad.vad_analyzer import VADParams
from pipecat.frames import frames
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineParams, PipelineWorker
from pipecat.processors.audio.vad_processor import VADProcessor
from pipecat.processors.frame_processor import FrameDirection, FrameProcessor
from pipecat.runner.utils import parse_telephony_websocket
from pipecat.serializers.twilio import TwilioFrameSerializer
from pipecat.services.openai.stt import OpenAISTTService
from pipecat.services.piper.tts import PiperHttpTTSService
from pipecat.transports.websocket.fastapi import (
    FastAPIWebsocketParams,
    FastAPIWebsocketTransport,
)
from pipecat.workers.runner import WorkerRunner
from twilio.request_validator import RequestValidator

TRUNKLINE_URL = os.environ.get("BOT_TRUNKLINE_URL", "http://127.0.0.1:7400")
API_KEY = os.environ.get("BOT_API_KEY") or sys.exit("BOT_API_KEY must be an API key of the company")
WHISPER_URL = os.environ.get("BOT_WHISPER_URL", "http://127.0.0.1:8178/v1")
PIPER_URL = os.environ.get("BOT_PIPER_URL", "http://127.0.0.1:5000/synthesize")
HOST = os.environ.get("BOT_HOST", "127.0.0.1")
PORT = int(os.environ.get("BOT_PORT", "8765"))
STEP_URL = os.environ.get("BOT_URL", f"ws://{HOST}:{PORT}/")
TOKEN = os.environ.get("BOT_TOKEN")

SENTENCE_COUNT_MAX = 2
# The defaults miss a short "yes" on a telephone line, and split a question at each pause.
VAD = VADParams(confidence=0.5, min_volume=0.4, start_secs=0.1, stop_secs=0.8)
YES = re.compile(r"^1$|\b(yes|yeah|yep)\b", re.IGNORECASE)
NO = re.compile(r"^2$|\b(no|nope|not|agent)\b", re.IGNORECASE)
# Whisper describes noise in brackets, as in "[BLANK_AUDIO]".
NOISE = re.compile(r"\[.*?\]|\(.*?\)")


async def find_answer(http: aiohttp.ClientSession, company_id: str, question: str) -> list[str]:
    """Returns the first sentences of the best article, or none."""
    articles = f"{TRUNKLINE_URL}/v1/companies/{quote(company_id, safe='')}/articles"
    options: dict[str, Any] = {"headers": {"Authorization": f"Bearer {API_KEY}"}, "raise_for_status": True}
    async with http.post(f"{articles}:search", json={"query": question[:2000]}, **options) as response:
        hits = (await response.json()).get("hits", [])
    best = next((hit for hit in hits if not hit.get("news")), None)
    if best is None:
        return []
    # The latest version may be unapproved, so name the published one.
    async with http.get(f"{articles}/{best['articleId']}", params={"version": best["version"]}, **options) as response:
        page = (await response.json()).get("html", "")
    paragraphs = " ".join(re.findall(r"<p>(.*?)</p>", page, re.DOTALL))
    text = html.unescape(re.sub(r"<[^>]*>", "", paragraphs.replace("<br", " <br"))).strip()
    return re.split(r"(?<=[.!?])\s+", text)[:SENTENCE_COUNT_MAX] if text else []


class Dialogue(FrameProcessor):
    """Stands where a language model usually does: between speech-to-text and text-to-speech."""

    def __init__(self) -> None:
        super().__init__()
        self.replies: asyncio.Queue[str] = asyncio.Queue()
        self.started = asyncio.Event()

    async def process_frame(self, frame: frames.Frame, direction: FrameDirection) -> None:
        await super().process_frame(frame, direction)
        if isinstance(frame, frames.TranscriptionFrame):
            self.replies.put_nowait(" ".join(NOISE.sub("", frame.text).split()))
        elif isinstance(frame, frames.InputDTMFFrame):
            self.replies.put_nowait(frame.button.value)
        else:
            await self.push_frame(frame, direction)
            if isinstance(frame, frames.StartFrame):
                self.started.set()

    async def say(self, *sentences: str) -> None:
        for sentence in sentences:
            await self.push_frame(frames.TTSSpeakFrame(sentence))

    async def finish(self, goodbye: str, result: dict[str, str]) -> None:
        await self.broadcast_interruption()
        await self.say(goodbye)
        # Unlike the urgent frame, this one waits behind the audio. Trunkline ignores audio that follows a result.
        await self.push_frame(frames.OutputTransportMessageFrame({"event": "result", "result": result}))

    async def converse(self, http: aiohttp.ClientSession, company_id: str) -> None:
        await self.started.wait()
        await self.say("This is an automated assistant.", "What is your question?")
        question = ""
        while not re.search(r"\w\w", question):
            question = await self.replies.get()
        note = f"Asked: {question}"
        await self.push_frame(frames.OutputTransportMessageUrgentFrame({"event": "note", "note": {"text": note}}))

        sentences = await find_answer(http, company_id, question)
        if not sentences:
            await self.finish("I found no answer. Please hold for an agent.", {"answer": "agent", "note": note})
            return
        await self.broadcast_interruption()
        await self.say(*sentences, "Did that answer your question?", "Say yes or press one, or say no or press two.")
        reply, reprompted = "", False
        while not (YES.search(reply) or NO.search(reply)):
            if len(reply) > 1 and not reprompted:
                await self.say("Please press one for yes, or two for no.")
                reprompted = True
            reply = await self.replies.get()
        if NO.search(reply):
            await self.finish("Please hold for an agent.", {"answer": "agent", "note": note})
        else:
            await self.finish("Thank you for calling. Goodbye.", {"answer": "resolved"})


async def serve_call(websocket: WebSocket) -> None:
    signature = websocket.headers.get("x-twilio-signature", "")
    if TOKEN and not RequestValidator(TOKEN).validate(STEP_URL, {}, signature):
        logger.warning(f"Refused a connection: its signature is not that of {STEP_URL} under BOT_TOKEN")
        await websocket.close()
        return
    await websocket.accept()
    _, call = await parse_telephony_websocket(websocket)
    # By default, the serializer ends the call through Twilio's REST API.
    serializer = TwilioFrameSerializer(call.stream_id, params=TwilioFrameSerializer.InputParams(auto_hang_up=False))
    transport = FastAPIWebsocketTransport(
        websocket, FastAPIWebsocketParams(audio_in_enabled=True, audio_out_enabled=True, serializer=serializer)
    )
    async with aiohttp.ClientSession(timeout=aiohttp.ClientTimeout(total=10)) as http:
        dialogue = Dialogue()
        processors = [
            transport.input(),
            VADProcessor(vad_analyzer=SileroVADAnalyzer(params=VAD)),
            OpenAISTTService(base_url=WHISPER_URL, api_key="unused"),
            dialogue,
            # At the voice's own rate, the transport resamples. This service's resampler would cut a sentence's end.
            PiperHttpTTSService(base_url=PIPER_URL, aiohttp_session=http, sample_rate=22_050, stop_frame_timeout_s=10),
            transport.output(),
        ]
        params = PipelineParams(audio_in_sample_rate=16_000, audio_out_sample_rate=8_000)
        worker = PipelineWorker(Pipeline(processors), params=params, enable_rtvi=False)

        # After an error, the stream closes without a result. Trunkline then counts a failure and queues the caller.
        async def close(*_: object) -> None:
            await worker.cancel()

        async def converse() -> None:
            with logger.catch(message="The dialogue failed"):
                await dialogue.converse(http, call.body["company_id"])
                return
            await close()

        transport.add_event_handler("on_client_disconnected", close)
        worker.add_event_handler("on_pipeline_error", close)
        runner = WorkerRunner(handle_sigint=False)
        await runner.add_workers(worker)
        conversation = asyncio.create_task(converse())
        try:
            await runner.run()
        finally:
            conversation.cancel()


if __name__ == "__main__":
    # Pipecat's debug log has the callers' words, and `diagnose` would add the API key to a traceback.
    logger.configure(handlers=[{"sink": sys.stderr, "level": os.environ.get("BOT_LOG", "INFO"), "diagnose": False}])
    app = FastAPI(openapi_url=None)
    app.add_api_websocket_route("/", serve_call)
    uvicorn.run(app, host=HOST, port=PORT)

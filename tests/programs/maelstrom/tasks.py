"""An asyncio task for each request."""
import asyncio
import json
import random
import sys

import register


async def handle(message):
    await asyncio.sleep(random.uniform(0.002, 0.005))
    if message["body"]["type"] != "init":
        return register.handle(message)
    register.reply(message, type="init_ok")
    while True:
        await asyncio.sleep(random.uniform(0.05, 0.1))
        await asyncio.to_thread(lambda: None)
        register.gossip(message["dest"])


async def main():
    reader = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(
        lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    async with asyncio.TaskGroup() as tasks:
        async for line in reader:
            tasks.create_task(handle(json.loads(line)))


asyncio.run(main())

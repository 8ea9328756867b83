"""A client of ZooKeeper: each key is a znode, and a read follows a sync()."""
import logging

from history import TIMEOUT, run_workload
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException, NoNodeError
from kazoo.handlers.threading import KazooTimeoutError

logging.disable()


def result_of(request):
    try:
        return request.get(timeout=TIMEOUT)
    except NoNodeError:
        return None
    except (KazooException, KazooTimeoutError) as error:
        raise OSError(error) from error


class ZooKeeper:
    def __init__(self, address):
        self.client = KazooClient(f"{address}:2181", timeout=4)
        try:
            self.client.start(TIMEOUT)
        except KazooTimeoutError as error:
            raise OSError(error) from error

    def get(self, key):
        result_of(self.client.sync_async("/"))
        node = result_of(self.client.get_async(key))
        return node and node[0].decode()

    def set(self, key, value):
        if result_of(self.client.set_async(key, value.encode())) is None:
            result_of(self.client.create_async(key, value.encode()))

    def close(self):
        self.client.stop()
        self.client.close()


run_workload(ZooKeeper)

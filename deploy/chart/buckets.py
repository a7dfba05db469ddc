"""A storage service with the interface of S3, for the restore drill. It keeps its objects in memory.

buckets.py HOST PORT serve BUCKET...        serves these buckets until it is ended
buckets.py HOST PORT count BUCKET[/FOLDER]  prints the number of objects there
buckets.py HOST PORT empty BUCKET[/FOLDER]  deletes them
"""

import logging
import signal
import sys

import boto3


def main(host, port, verb, names):
    keys = {"aws_access_key_id": "key", "aws_secret_access_key": "secret"}
    storage = boto3.resource("s3", endpoint_url=f"http://{host}:{port}", region_name="us-east-1", **keys)
    bucket, _, folder = names[0].partition("/")
    objects = storage.Bucket(bucket).objects.filter(Prefix=folder)
    if verb == "count":
        print(len(list(objects)))
    elif verb == "empty":
        objects.delete()
    else:
        from moto.server import ThreadedMotoServer  # It takes seconds to load.

        logging.getLogger("werkzeug").setLevel(logging.ERROR)
        ThreadedMotoServer(ip_address=host, port=int(port), verbose=False).start()
        for name in names:
            storage.create_bucket(Bucket=name)
        print("ready", flush=True)
        signal.pause()


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], sys.argv[3], sys.argv[4:])

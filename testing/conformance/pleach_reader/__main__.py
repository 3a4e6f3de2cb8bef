"""Prints one line of JSON for each saved document."""

import argparse
import sys
from pathlib import Path

from . import dag_json
from .binary import FormatError
from .document import read_document


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m pleach_reader", description=__doc__)
    parser.add_argument("files", nargs="+", type=Path, help="saved documents or checkpoints")
    status = 0
    for file in parser.parse_args().files:
        try:
            document = read_document(file.read_bytes())
            print(dag_json.dumps({"value": document.value, "state": document.state}))
        except (FormatError, OSError) as error:
            print(dag_json.dumps({"refused": str(error)}))
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())

name: Bug report
description: Report a wrong result, a missing document, or a sync that does not finish.
body:
  - type: markdown
    attributes:
      value: >
        **Do not report a vulnerability here.** `SECURITY.md` describes private reporting.
        For other faults, first check `docs/how-to/troubleshooting.md` and `docs/reference/known-faults.md`.
        Issues are public, so never post invite links, recovery links, database addresses, tokens, keys, archives or
        data directories.
  - type: textarea
    id: problem
    attributes:
      label: Problem
      description: What did you expect, and what happened instead?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: >
        Name the devices, their roles, and how they sync. A failing test with `TestNetwork` is the most useful form;
        see `docs/how-to/testing.md`.
    validations:
      required: true
  - type: input
    id: build
    attributes:
      label: Build
      description: Give the commit of Pleach on each device. `git rev-parse --short HEAD` prints the commit of a clone.
    validations:
      required: true
  - type: input
    id: platform
    attributes:
      label: Platform
      description: Give the operating system, the JDK or browser, and the store.
    validations:
      required: true
  - type: markdown
    attributes:
      value: |
        ### Getting the diagnostic report

        If a document is missing, get a report on the device that lacks the document, and on the device that wrote the document.

        | for | use |
        |---|---|
        | Java | `pleach.diagnose().toText()` |
        | JavaScript | `(await pleach.diagnose()).text` |
        | a running node | `pleach client diagnose --text` |
        | the folder of a stopped application or node | `pleach diagnose --data FOLDER --text` |

        **Read the report before you post it, and replace what must stay private.** The report contains peer ids, times of writes and contacts, the names of databases, collections, members and devices, and the `_id` of affected documents. A message can contain a network address or the path of a folder. The report omits keys, links, tokens and other field values, but cannot recognise a secret in a name or an `_id`.
  - type: textarea
    id: diagnosis
    attributes:
      label: Diagnostic report
      description: Paste the output of `diagnose()`. Leave this field empty if Pleach does not open, or if you use only the core.
      render: text
  - type: textarea
    id: log
    attributes:
      label: Log and stack trace
      description: Remove private data from the log too.
      render: text

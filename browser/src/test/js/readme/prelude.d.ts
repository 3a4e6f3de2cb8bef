// The variables that an example of the package's README may use without declaring them.
// prelude.mjs defines the first group for the examples that run.
declare const pleach: import('pleach').Pleach
declare const database: import('pleach').Database
declare const todos: import('pleach').Collection
declare function showUntilSaved (link: string): Promise<void>
declare function askForLink (): Promise<string>

interface ImportMeta { env: { DEV: boolean } }
declare const input: HTMLInputElement
declare const img: HTMLImageElement
declare const Quill: typeof import('quill').default

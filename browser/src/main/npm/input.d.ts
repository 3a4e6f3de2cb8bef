import type { Stop, Text } from './index.js'

/** Binds a collaborative text to a text area or input, and replaces the element's value. */
export function bindInput (text: Text, input: HTMLTextAreaElement | HTMLInputElement, failed?: (error: Error) => void): Stop

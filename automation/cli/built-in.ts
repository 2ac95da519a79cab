import type { CommandSpec } from '../commands/derive.ts'

/** Defined by `bundle.ts`. Each operation is JSON text, so that a command only parses its own. */
declare const LQX_BUILD: { version: string; commands: [name: string, json: string][] }

export const VERSION = LQX_BUILD.version

/** A name is such as `vm list`, and empty for an operation without a command. */
export const specsNamed = (isWanted: (name: string) => boolean): CommandSpec[] =>
  LQX_BUILD.commands.filter(([name]) => isWanted(name)).map(([, json]) => JSON.parse(json))

export const allSpecs = (): CommandSpec[] => specsNamed(() => true)

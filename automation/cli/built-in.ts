import type { CommandSpec } from '../commands/derive.ts'

/** Defined by `bundle.ts`. Each group is JSON text, so that a command only parses its own. */
declare const LQX_BUILD: { version: string; groups: Record<string, string> }

export const VERSION = LQX_BUILD.version
export const GROUPS = Object.keys(LQX_BUILD.groups).filter(Boolean)

export const specsOf = (group: string): CommandSpec[] => JSON.parse(LQX_BUILD.groups[group] ?? '[]')

export const allSpecs = (): CommandSpec[] => Object.keys(LQX_BUILD.groups).flatMap(specsOf)

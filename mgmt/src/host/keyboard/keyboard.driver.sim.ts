import type { KeyboardDriver } from './keyboard.driver.ts'
import { DEFAULT_LAYOUT } from './keyboard.rules.ts'

/** Keyboards of simulated hosts. */
export function createSimKeyboardDriver(): KeyboardDriver {
  const layouts = new Map<string, string>()
  return {
    read: async hostId => layouts.get(hostId) ?? DEFAULT_LAYOUT,
    write: async (hostId, layout) => void layouts.set(hostId, layout),
  }
}

import { until } from '../../lib/wait.ts'
import { type Terminal, talk } from '../../system/terminal.ts'
import type { Container } from './container.ts'

export const MENU_MS = 120_000

/** Opens the console menu of a host, and chooses an entry. */
export async function chooseInMenu(host: Container, label: string): Promise<Terminal> {
  const terminal = host.terminal()
  await terminal.type('\r')
  const offered = async () => new RegExp(`(\\d+)\\) ${label}`).exec(await terminal.shown())?.[1]
  const number = await until(`the menu offers "${label}"`, offered, { deadlineMs: MENU_MS })
  await talk(terminal, [[/Number: $/, number]], MENU_MS)
  return terminal
}

import { afterAll, describe, expect, it } from 'vitest'
import { until } from '../../lib/wait.ts'
import { hostPath } from '../changes.ts'
import type { StageContext } from '../context.ts'
import { emulated } from '../emulated-machine.ts'
import { screenTerminal } from '../terminal.ts'

const MENU_MS = 120_000

/** A user at the host's own screen, with a German keyboard. */
export function keyboardStage(context: StageContext): void {
  describe('the keyboard of the host', () => {
    const path = async () => `${await hostPath(context)}/keyboard`
    const layout = async () => (await context.api.get<{ config: { layout: string } }>(await path())).config.layout
    const shows = async (words: RegExp) =>
      await until(
        `the screen shows ${words}`,
        async () => words.exec(await screenTerminal(emulated(context.machine).appliance).shown()),
        {
          deadlineMs: MENU_MS,
          everyMs: 500,
        },
      )
    // Without it the menu stays open, and waits for a key, until it closes automatically.
    afterAll(() => context.machine.sh('systemctl restart limiquantix-menu@tty1.service'))

    it('gets its layout in the menu, and from then on its keys type what is printed on them', async () => {
      const terminal = screenTerminal(emulated(context.machine).appliance)
      expect(await layout()).toBe('us')
      await shows(/Press Enter for the menu/)
      await terminal.type('\r')
      const [, number = ''] = await shows(/(\d+)\) Keyboard layout[\s\S]*Number: $/)
      await terminal.type(`${number}\r`)
      await shows(/Number or name \[English \(US\)\]: $/)
      await terminal.type('german\r')
      await shows(/The keyboard layout is now German\.[\s\S]*Number: $/)
      // Where an American keyboard has z, y and /.
      await terminal.type('zy/')
      await shows(/Number: yz- $/)
      expect(await layout()).toBe('de')
    }, 600_000)
  })
}

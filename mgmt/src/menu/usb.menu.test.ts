import { describe, expect, it } from 'vitest'
import { NEWER, testUsbDrives, USB_DRIVE } from '../testing/usb-drives.ts'
import { saveBundle, updateFromUsb } from './usb.menu.ts'
import type { FoundUpdate, UsbPorts } from './usb.ports.ts'

/** A user who types these lines. */
async function dialogue(
  step: 'bundle' | 'update',
  typed: readonly string[],
  { found = [], ports: changed = {} }: { found?: FoundUpdate[]; ports?: Partial<UsbPorts> } = {},
) {
  const lines = [...typed]
  const done: string[] = []
  let screen = ''
  const line = async (prompt: string) => {
    screen += prompt
    const next = lines.shift()
    if (next === undefined) throw new Error('no more lines')
    return next
  }
  const write = (text: string) => {
    screen += text
  }
  const terminal = { write, line, secret: line }
  const ports = testUsbDrives(done, found, changed)
  const work = step === 'bundle' ? saveBundle(terminal, ports) : updateFromUsb(terminal, ports)
  const result = await work.catch((error: Error) => error.message)
  return { done, screen, result, left: lines.length }
}

describe('a support bundle to a USB drive', () => {
  it('is written to the selected drive, which can then be removed', async () => {
    const { done, screen } = await dialogue('bundle', ['1'])
    expect(done).toEqual(['bundle', 'done t', 'save b /dev/sdb1'])
    expect(screen).toContain('1) SanDisk Ultra, 8.0 GB, vfat (/dev/sdb1)')
    expect(screen).toMatch(/Written: limiquantix-support-alpha-1\.tar\.gz\nYou can remove the USB drive now\.\n$/)
  })

  it.each<[string, string[], Partial<UsbPorts>, string]>([
    ['there is none', [], { list: async () => ({ drives: [], reason: 'no drive here' }) }, 'no drive here'],
    [
      'it is write-protected',
      [],
      { list: async () => ({ drives: [{ ...USB_DRIVE, readOnly: true }], reason: '' }) },
      'write-protected',
    ],
    ['the user goes back', ['2'], {}, 'Go back'],
  ])('collects nothing when %s', async (_, typed, ports, told) => {
    const { done, screen } = await dialogue('bundle', typed, { ports })
    expect(done).toEqual([])
    expect(screen).toContain(told)
  })

  it('does not say that the drive can be removed after a failure', async () => {
    const support = {
      make: async () => ({ taskId: 't', bundleId: 'b' }),
      save: async () => {
        throw new Error('The drive is full.')
      },
    }
    const { screen, result } = await dialogue('bundle', ['1'], { ports: { support } })
    expect(result).toBe('The drive is full.')
    expect(screen).not.toContain('pull')
  })
})

describe('an update from a USB drive', () => {
  const good: FoundUpdate = { drive: USB_DRIVE, name: 'a.lqxupdate', isGood: true, update: NEWER }
  const older: FoundUpdate = { ...good, name: 'old.lqxupdate', update: { ...NEWER, version: '0.9.0', isOlder: true } }
  const bad: FoundUpdate = { drive: USB_DRIVE, name: 'b\u001b[2J.lqxupdate', isGood: false, reason: 'not an update' }

  it('is shown, verified, installed, and asks for a restart', async () => {
    const { done, screen, result } = await dialogue('update', ['1', 'y'], { found: [good, older] })
    expect(done).toEqual(['send a.lqxupdate', 'install false', 'done task'])
    expect(result).toBe(true)
    expect(screen).toContain('1) a.lqxupdate: version 2.0.0, 500 MB, on SanDisk Ultra')
    expect(screen).toContain('2) old.lqxupdate: version 0.9.0, older, 500 MB')
    expect(screen).toContain('alongside version 1.0.0')
    expect(screen).toContain('verifying …\n  10 %\n  100 %\n')
  })

  it.each(['', 'n', 'older'])('is not installed without a yes: %j', async typed => {
    const { done, result } = await dialogue('update', ['1', typed], { found: [good] })
    expect([done, result]).toEqual([[], false])
  })

  it('that is older requires the word, not a yes', async () => {
    expect((await dialogue('update', ['1', 'y'], { found: [older] })).done).toEqual([])
    const { done, screen } = await dialogue('update', ['1', 'older'], { found: [older] })
    expect(done).toEqual(['send old.lqxupdate', 'install true', 'done task'])
    expect(screen).toContain('OLDER')
  })

  it('that is invalid is listed with its reason, without control characters, and refused by the service', async () => {
    const { done, screen, result } = await dialogue('update', ['1'], { found: [bad] })
    expect(screen).toContain('b?[2J.lqxupdate: cannot be installed. not an update')
    expect([done, result]).toEqual([['send b\u001b[2J.lqxupdate'], 'refused: not an update'])
  })

  it('that was replaced in the meantime is discarded', async () => {
    const sent: string[] = []
    const { updates } = testUsbDrives(sent)
    const send = async () => {
      const staged = { ...NEWER, version: '0.1.0', isOlder: true, stagedAt: '' }
      return { ...(await updates.get()), staged }
    }
    const { screen, result } = await dialogue('update', ['1', 'y'], {
      found: [good],
      ports: { updates: { ...updates, find: async () => [good], send } },
    })
    expect([sent, result]).toEqual([['discard'], false])
    expect(screen).toContain('Nothing was installed')
  })

  it('that is below the confirmed feature level is discarded, with the reason', async () => {
    const sent: string[] = []
    const { updates } = testUsbDrives(sent)
    const obstacle = 'Version 0.9.0 supports only feature level 1.'
    const staged = { ...NEWER, version: '0.9.0', isOlder: true, stagedAt: '', obstacle }
    const send = async () => ({ ...(await updates.get()), staged })
    const { screen, result } = await dialogue('update', ['1', 'older'], {
      found: [older],
      ports: { updates: { ...updates, find: async () => [older], send } },
    })
    expect([sent, result]).toEqual([['discard'], false])
    expect(screen).toContain(`${obstacle} Nothing was installed.`)
  })

  it('reports when there is no drive, or no update on it', async () => {
    const none = { list: async () => ({ drives: [], reason: 'no drive here' }) }
    expect((await dialogue('update', [], { ports: none })).screen).toContain('no drive here')
    expect((await dialogue('update', [])).screen).toContain('no update on the USB drive')
  })
})

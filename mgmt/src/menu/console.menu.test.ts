import { describe, expect, it } from 'vitest'
import { Gone } from '../../../installer/dialogue/tty.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import type { Change } from '../host/changes/change.schema.ts'
import { NEWER, testUsbDrives, USB_DRIVE } from '../testing/usb-drives.ts'
import { MENU_LABELS, type MenuPorts, menu } from './console.menu.ts'
import { type MachineFacts, printable, statusLines } from './console.render.ts'
import type { ConsoleStatus } from './console.schema.ts'

const GIB = 1024 ** 3
const status: ConsoleStatus = { hostName: 'alpha', text: '\nLimiQuantix 1 on alpha\n', health: 'ok', runningVms: 2 }
const state: MenuPorts['state'] = {
  dependents: async () => ({ unlockedPoolIds: [] }),
  shortage: async () => undefined,
  freeUp: async () => {},
  blockingFiles: () => [],
  discard: async () => {},
}
const machine: MachineFacts = {
  version: '1',
  failedUnits: ['a.service'],
  load: [0.1, 0.25, 3],
  memoryUsedBytes: 1.5 * GIB,
  memoryBytes: 4 * GIB,
  disks: [{ name: 'state', usedBytes: GIB, capacityBytes: 4 * GIB }],
}
const change = (state: Change['status']): Change => ({
  id: 'c',
  hostId: 'h',
  kind: 'management-network',
  title: '',
  confirmWithinSeconds: 120,
  addresses: [],
  requestor: 'console',
  status: state,
  reason: null,
  createdAt: '',
  endedAt: null,
  remainingSeconds: 120,
})

const SELF_TEST = {
  id: '1',
  status: 'failed',
  log: [{ message: 'Failed: Drivers.' }],
  error: { message: 'These checks failed: Drivers.' },
} as Task

const at = (words: string) => String(MENU_LABELS.indexOf(words) + 1)
const [NETWORK, FIREWALL, PASSWORD, RESTART] = [
  at('Management network'),
  at('Allow management access from any network'),
  at("Reset the administrator's password"),
  at('Restart the management service'),
]
const [BUNDLE, UPDATE] = [at('Support bundle to a USB drive'), at('Update from a USB drive')]
const [REBOOT, POWER_OFF, RESET, SHELL, LEAVE] = [
  at('Reboot'),
  at('Power off'),
  at('Factory reset'),
  at('Shell'),
  at('Exit'),
]

/** A user who types these lines and then hangs up. */
async function dialogue(typed: readonly string[], changed: Partial<MenuPorts> = {}) {
  const lines = [...typed]
  const done: string[] = []
  let screen = ''
  const next = async (prompt: string) => {
    screen += prompt
    const line = lines.shift()
    if (line === undefined) throw new Gone('no more lines')
    return line
  }
  const write = (text: string) => {
    screen += text
  }
  const does = (what: string) => async () => void done.push(what)
  const ports: MenuPorts = {
    status: async () => status,
    machine: async () => machine,
    webTerminal: { isEnabled: async () => false, set: does('set terminal') },
    note: async action => void done.push(`note ${action}`),
    resetPassword: async (password, revoke) => void done.push(`password ${password} ${revoke}`),
    network: {
      get: async () => ({ method: 'dhcp', card: 'eth7' }),
      interfaces: async () => [{ name: 'eth8', mac: '52:54:00:00:00:08', up: true }],
      async change(config) {
        done.push(`network ${JSON.stringify(config)}`)
        return change('applying')
      },
      applied: async () => change('waiting'),
      async confirm() {
        done.push('confirm')
        return change('confirmed')
      },
      async revert() {
        done.push('revert')
        return change('reverted')
      },
    },
    keyboard: { get: async () => 'us', set: async layout => void done.push(`keyboard ${layout}`) },
    drives: testUsbDrives(done, [{ drive: USB_DRIVE, name: 'a.lqxupdate', isGood: true, update: NEWER }]),
    selfTest: { start: async () => SELF_TEST, task: async () => SELF_TEST },
    openFirewall: does('open firewall'),
    continueAlone: async name => void done.push(`continue ${name}`),
    restartService: does('restart'),
    shutDownGuests: async () => {},
    powerOff: does('off'),
    reboot: does('reboot'),
    lastLines: async () => ['a\u001b[2Jb'],
    follow: async () => {},
    hostName: () => 'alpha',
    markFactoryReset: async disks => void done.push(`reset ${disks}`),
    unmarkFactoryReset: does('no reset'),
    state,
    ...changed,
  }
  const left = await menu({ write, line: next, secret: next }, ports, error => error instanceof Gone).catch(error => {
    if (error instanceof Gone) return 'gone' as const
    throw error
  })
  return { left, done, screen }
}

describe('the status screen', () => {
  it('shows the state of the host', () => {
    expect(statusLines(status, machine)).toEqual([
      'LimiQuantix 1 on alpha',
      'Health: ok',
      'Virtual machines running: 2',
      'Load: 0.10 0.25 3.00',
      'Memory: 1.5 of 4.0 GiB used',
      'Disk state: 1.0 of 4.0 GiB used',
      'Failed units: a.service',
    ])
  })

  it('reports that the service is down, and fits into 80 columns with many failed units', () => {
    const lines = statusLines(undefined, { ...machine, failedUnits: Array.from({ length: 20 }, () => 'b.service') })
    expect(lines).toContain('State: THE MANAGEMENT SERVICE DOES NOT RESPOND.')
    expect(lines.filter(line => line.length > 80)).toEqual([])
  })

  it('prints no control characters', () => {
    expect(printable('a\u001b]0;x\u0007\u009b2J\r\n\tb\u202e')).toBe('a?]0;x??2J?? b?')
  })
})

describe('the menu', () => {
  it('shows the results of the self-test, and saves its report', async () => {
    const { done, screen } = await dialogue([at('Self-test'), 'y', 'y', '1'])
    expect(screen).toContain('Failed: Drivers.\nThese checks failed: Drivers.\n')
    expect(done).toEqual(['save report'])
  })

  it('resets the password after it was typed twice, without showing it', async () => {
    const { done, screen } = await dialogue([
      PASSWORD,
      'a long password',
      'a long passw0rd',
      'a long password',
      'a long password',
      'y',
    ])
    expect(done).toEqual(['password a long password true'])
    expect(screen).not.toContain('a long password')
    expect(screen).toContain('The passwords do not match')
  })

  it('continues a cluster without its majority, and offers that only then', async () => {
    const words = 'Force quorum without the other hosts'
    const stuck = { status: async () => ({ ...status, stuckCluster: 'rack-1' }) }
    expect((await dialogue([at(words), 'rack-1'], stuck)).done).toEqual(['continue rack-1'])
    expect((await dialogue([at(words), ''], stuck)).done).toEqual([])
    expect((await dialogue([])).screen).not.toContain(words)
  })

  it('changes the keyboard layout, and does not offer that on a serial line', async () => {
    const { done, screen } = await dialogue([at('Keyboard layout'), 'German'])
    expect(done).toEqual(['keyboard de'])
    expect(screen).toContain('The keyboard layout is now German.')
    expect((await dialogue([], { keyboard: undefined })).screen).not.toContain('Keyboard')
  })

  it.each([
    [['confirm'], 'confirm'],
    [[''], 'revert'],
  ])('tries a network over the card that it has, and after %j does: %s', async (response, outcome) => {
    const { done, screen } = await dialogue([NETWORK, '1', '1', '12', 'y', ...response])
    expect(screen).toContain('Current: eth7')
    expect(done).toEqual(['network {"method":"dhcp","card":"eth7","vlan":12}', outcome])
  })

  it('applies another interface in place of a failed one', async () => {
    const { done } = await dialogue([NETWORK, '1', '3', '', 'y', 'confirm'])
    expect(done).toEqual(['network {"method":"dhcp","card":"eth8"}', 'confirm'])
  })

  it.each<[string, string[], string[], string]>([
    ['a shell without the word', [SHELL, 'yes'], [], 'gone'],
    ['a shell', [SHELL, 'shell'], ['note shell'], 'shell'],
    ['a reboot without the word', [REBOOT, 'y'], [], 'gone'],
    ['a reboot', [REBOOT, 'reboot'], ['note reboot', 'reboot'], 'idle'],
    ['power', [POWER_OFF, 'power-off'], ['note power-off', 'off'], 'idle'],
    ['a firewall that stays', [FIREWALL, ''], [], 'gone'],
    ['a firewall', [FIREWALL, 'y'], ['open firewall'], 'gone'],
    ['a restart', [RESTART], ['note restart-service', 'restart'], 'gone'],
    ['a bundle on a USB drive', [BUNDLE, '1'], ['bundle', 'done t', 'save b /dev/sdb1'], 'gone'],
    [
      'an update that starts now',
      [UPDATE, '1', 'y', 'reboot'],
      ['send a.lqxupdate', 'install false', 'done task', 'note reboot', 'reboot'],
      'idle',
    ],
    ['an update that starts later', [UPDATE, '1', 'y', ''], ['send a.lqxupdate', 'install false', 'done task'], 'gone'],
    ['a reset under a wrong name', [RESET, '1', 'beta'], [], 'gone'],
    ['a reset', [RESET, '2', 'alpha'], ['note factory-reset', 'reset erase', 'reboot'], 'idle'],
    ['a reset that is left', [RESET, '3', LEAVE], [], 'idle'],
  ])('does what was chosen and no more: %s', async (_, typed, expected, end) => {
    const { done, left } = await dialogue(typed)
    expect([done, left]).toEqual([expected, end])
  })

  const note = async () => {
    throw new Error('the disk is full')
  }

  it.each([
    ['restart', [RESTART]],
    ['reboot', [REBOOT, 'reboot']],
    ['off', [POWER_OFF, 'power-off']],
  ])('does a %s that the service cannot record', async (what, typed) => {
    const { done, screen } = await dialogue(typed, { note })
    expect(done).toEqual([what])
    expect(screen).toContain('This was recorded in the journal only: the disk is full')
  })

  it.each([
    ['', []],
    ['force', ['reboot']],
  ])('reboots with a guest that does not shut down only when that is forced: "%s"', async (typed, expected) => {
    const shutDownGuests = () => Promise.reject(new Error('These VMs did not shut down in time: db.'))
    const { done, screen } = await dialogue([REBOOT, 'reboot', typed], { shutDownGuests })
    expect(done).toEqual(['note reboot', ...expected])
    expect(screen).toContain('in time: db.')
  })

  it('opens no shell and resets nothing if that cannot be recorded', async () => {
    for (const typed of [
      [SHELL, 'shell'],
      [RESET, '2', 'alpha'],
    ]) {
      const { done, left, screen } = await dialogue(typed, { note })
      expect([done, left]).toEqual([[], 'gone'])
      expect(screen).toContain('Failed: the disk is full')
    }
  })

  it('names the pool that a factory reset destroys, and has that confirmed', async () => {
    const ports = {
      status: async () => ({ ...status, poolNames: { p: 'safe', q: 'vault' } }),
      state: {
        ...state,
        dependents: async () => ({ ceph: { poolId: 'p', hasOnlyMonitor: true }, unlockedPoolIds: ['q'] }),
      },
    }
    const { done, screen } = await dialogue([RESET, '1', 'alpha'], ports)
    expect(screen).toMatch(/encrypted pool "vault".*only monitor of the Ceph pool "safe"/s)
    expect(done).toEqual([])
    expect((await dialogue([RESET, '1', 'lose data', 'alpha'], ports)).done).toContain('reset keep')
  })

  it('removes the request for a factory reset when the host does not restart', async () => {
    const reboot = async () => {
      throw new Error('a unit refuses')
    }
    const { done, screen } = await dialogue([RESET, '2', 'alpha'], { reboot })
    expect(done).toEqual(['note factory-reset', 'reset erase', 'no reset'])
    expect(screen).toContain('Failed: a unit refuses')
  })

  it('prints log lines without control characters', async () => {
    expect((await dialogue([at('Logs'), ''])).screen).toContain('a?[2Jb\n')
  })
})

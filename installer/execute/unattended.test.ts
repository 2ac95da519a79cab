import { describe, expect, it } from 'vitest'
import { noDriverText } from '../controllers.text.ts'
import type { Disk } from '../disks.ts'
import type { Step } from '../plan.steps.ts'
import { blank, factsOf, mirrorHalves } from '../test-machine.ts'
import type { Report } from '../tools/webhook.ts'
import { fakeTools, RECOVERY_KEY } from './test-tools.ts'
import { installUnattended } from './unattended.ts'

const HOOK = 'webhook: {url: "https://inventory.example.org/x", token: hook-token}\n'

async function run(
  text: string,
  disks: readonly Disk[] = [blank('/dev/sda')],
  fail: Partial<Record<Step['kind'], string>> = {},
  {
    sure = true,
    interrupted = false,
    noMedium = false,
    isAutomatic = true,
    late = {} as Record<string, number>,
    unread = [] as string[],
    warnings = [] as string[],
  } = {},
) {
  const said: string[] = []
  const reports: Report[] = []
  const { tools: fake, taken } = fakeTools(disks, fail)
  const espUuids: string[] = []
  const tools: typeof fake = {
    ...fake,
    partition(step, context) {
      espUuids.push(...step.definitions.flatMap(({ type, uuid }) => (type === 'esp' && uuid) || []))
      return fake.partition(step, context)
    },
  }
  let clock = 0
  const outcome = await installUnattended(text, 'answers.yaml', {
    async source() {
      if (noMedium) throw new Error('the medium is gone')
      return {
        facts: async () =>
          factsOf(
            disks.filter(({ path }) => (late[path] ?? 0) <= clock),
            { unread, machine: { uefi: true, tpm2: true, warnings } },
          ),
        tools,
      }
    },
    say: words => said.push(words),
    report: async ({ webhook }, report) => {
      if (webhook !== undefined) reports.push(report)
      return webhook === undefined ? undefined : 'the webhook could not be reached: refused'
    },
    confirm: async () => sure,
    isAutomatic,
    interruptible: use => use(interrupted ? AbortSignal.abort() : new AbortController().signal),
    now: () => clock,
    pause: async ms => {
      clock += ms
    },
  })
  return { outcome, said: said.join('\n'), reports, taken, clock, espUuids }
}

describe('an installation without questions', () => {
  it('does not erase at the next boot what the same file has installed', async () => {
    const text = 'version: 1\ndisks: {wipe: wipe, system: {path: /dev/sda}, mirror: {path: /dev/sdb}}\n'
    const [uuid = '', second] = (await run(text, [blank('/dev/sda'), blank('/dev/sdb')])).espUuids
    expect(second).not.toBe(uuid)
    const withEsp = (uuid: string) =>
      mirrorHalves().map(disk => ({
        ...disk,
        partitions: disk.partitions.map(each => (each.label === 'esp' ? { ...each, uuid } : each)),
      }))
    const own = withEsp(uuid)
    const refused = { ok: false, message: expect.stringContaining('has already installed /dev/sda') }
    expect(await run(text, own)).toMatchObject({ outcome: refused, taken: [] })

    for (const other of [`${text}# again\n`, `${text}hostName: other\n`, text + HOOK])
      expect((await run(other, own)).outcome.ok).toBe(true)
    expect((await run(text, own, {}, { isAutomatic: false })).outcome.ok).toBe(true)
    expect((await run(text, withEsp('0b1d5c5e-0000-4000-8000-000000000000'))).outcome.ok).toBe(true)
  })

  it('names the controller without a driver when it finds no disk', async () => {
    const warnings = [noDriverText({ purpose: 'storage', description: 'Example RAID' })]
    const { outcome, said } = await run('version: 1', [], {}, { warnings })
    expect(outcome.ok).toBe(false)
    expect(said).toContain('The storage controller Example RAID has no driver. Its disks are not listed')
  })

  it('shows the plan, notifies the webhook, installs, and continues as the answer file says', async () => {
    const { outcome, said, reports, taken } = await run(
      `version: 1\nhostName: rack-7\nadministrator: {password: "a secret that nobody sees"}\nafter: power-off\n${HOOK}`,
    )
    expect(outcome).toEqual({ ok: true, after: 'power-off' })
    expect(taken).toContain('installBootLoader')
    expect(said).toContain('ERASE /dev/sda')
    expect(said).toMatch(/ 100 %: /)
    expect(said).not.toContain('a secret')
    expect(reports.map(({ event }) => event)).toEqual([
      'started',
      ...Array(reports.length - 2).fill('progress'),
      'succeeded',
    ])
    expect(reports[0]).toMatchObject({ hostName: 'rack-7', serial: 'S-sda', version: '0.2.0', percent: 0 })
    expect(JSON.stringify(reports)).not.toMatch(/a secret|hook-token/)
  })

  it('shows the recovery key once on the consoles, and no report contains it or the passphrase', async () => {
    const secret = 'a phrase that nobody sees'
    const { outcome, said, reports } = await run(
      `version: 1\nencryption: {mode: passphrase, passphrase: ${secret}}\n${HOOK}`,
    )
    expect(outcome.ok).toBe(true)
    expect(said.split(RECOVERY_KEY)).toHaveLength(2)
    expect(said).not.toContain(secret)
    for (const hidden of [RECOVERY_KEY, secret]) expect(JSON.stringify(reports)).not.toContain(hidden)
  })

  it('reports a webhook that does not respond, and continues', async () => {
    const { outcome, said } = await run(`version: 1\n${HOOK}`)
    expect(outcome.ok).toBe(true)
    expect(said).toContain('the webhook could not be reached')
  })

  it('reports errors in the answer file, and changes nothing', async () => {
    const { outcome, taken } = await run('version: 1\nhostname: x\n')
    expect(outcome).toMatchObject({ ok: false, message: expect.stringContaining('answers.yaml:2:1: ') })
    expect(taken).toEqual([])
  })

  it('reports why it refuses, also to the webhook', async () => {
    const { outcome, reports, taken } = await run(`version: 1\n${HOOK}`, [blank('/dev/sda'), blank('/dev/sdb')])
    expect(outcome).toMatchObject({ ok: false, message: expect.stringContaining('Nothing was written') })
    expect(reports.map(({ event }) => event)).toEqual(['failed'])
    expect(taken).toEqual([])
  })

  it('shows the plan and writes nothing when it is not confirmed', async () => {
    const { outcome, said, reports, taken } = await run(`version: 1\n${HOOK}`, undefined, {}, { sure: false })
    expect(outcome).toEqual({ ok: false, message: 'Nothing was written.' })
    expect(said).toContain('ERASE /dev/sda')
    expect([reports, taken]).toEqual([[], []])
  })

  it('reports an interruption to the webhook', async () => {
    const { outcome, reports } = await run(`version: 1\n${HOOK}`, undefined, {}, { interrupted: true })
    expect(outcome).toEqual({ ok: false, message: 'Cancelled. Nothing was written.' })
    expect(reports.at(-1)).toMatchObject({ event: 'failed' })
  })

  it('reports an unreadable medium to the webhook', async () => {
    const answers = `version: 1\nhostName: rack-7\n${HOOK}`
    const { outcome, reports } = await run(answers, undefined, {}, { noMedium: true })
    const message = 'the medium is gone'
    expect(outcome).toEqual({ ok: false, message })
    expect(reports).toEqual([{ event: 'failed', version: null, hostName: 'rack-7', serial: null, percent: 0, message }])
  })

  it('does not reboot the machine while a disk does not respond, and reports it everywhere', async () => {
    const { outcome, said, reports } = await run(`version: 1\n${HOOK}`, undefined, {}, { unread: ['/dev/sdb'] })
    expect(outcome).toEqual({ ok: true, after: 'power-off' })
    expect(said).toMatch(/Not checked\n {2}\/dev\/sdb does not respond\. Remove it[\s\S]*the machine powers off/)
    expect(reports.at(-1)).toMatchObject({ event: 'succeeded', message: expect.stringContaining('/dev/sdb does not') })
  })

  it('reports the failed step to the webhook', async () => {
    const { outcome, reports } = await run(`version: 1\n${HOOK}`, undefined, { copyEsp: 'no space left' })
    expect(outcome).toMatchObject({ ok: false, message: expect.stringContaining('no space left') })
    expect(reports.at(-1)).toMatchObject({ event: 'failed', message: expect.stringContaining('no space left') })
  })
})

describe('disks that appear late', () => {
  const TWO = [blank('/dev/sda'), blank('/dev/sdb')]
  const BY_SERIAL = 'version: 1\ndisks: {system: {serial: S-sdb}}\n'

  it('delay the plan by three seconds if there are none, without a message', async () => {
    const { outcome, said, clock } = await run('version: 1\n')
    expect(outcome.ok).toBe(true)
    expect(clock).toBe(3000)
    expect(said).not.toContain('Waiting')
  })

  it('are considered too: the first one is not taken for the only one', async () => {
    const { outcome, taken } = await run('version: 1\n', TWO, {}, { late: { '/dev/sdb': 2500 } })
    expect(outcome).toMatchObject({ ok: false, message: expect.stringContaining('2 disks match') })
    expect(taken).toEqual([])
  })

  it('are awaited if the answer file requires them', async () => {
    const { outcome, said } = await run(BY_SERIAL, TWO, {}, { late: { '/dev/sdb': 45_000 } })
    expect(outcome.ok).toBe(true)
    expect(said.match(/Waiting up to a minute for the disk/g)).toHaveLength(1)
    expect(said).toContain('ERASE /dev/sdb')
  })

  it('are no longer awaited after a minute', async () => {
    const { outcome, clock } = await run(BY_SERIAL, TWO.slice(0, 1))
    expect(outcome).toMatchObject({ ok: false, message: expect.stringContaining('No disk matches disks.system') })
    expect(clock).toBe(60_000)
  })
})

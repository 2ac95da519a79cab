import { readFile } from 'node:fs/promises'
import { afterAll, afterEach, expect, it } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD } from './context.ts'
import type { EmulatedMachine } from './emulated-machine.ts'
import { resumeHost } from './saved-host.ts'
import { serialTerminal, talk } from './terminal.ts'
import { GOOD, makeGoodBundle } from './update.images.ts'
import { UsbDrive } from './usb-drive.ts'

const STEP_MS = 400_000

let machine: EmulatedMachine | undefined
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await machine?.saveArtifacts()
})
afterAll(() => machine?.off(), 120_000)

/** A host without a network can be updated too. Refused updates are in console.test.ts. */
it.runIf(process.env.FULL === '1')(
  'an update on a USB drive is installed from the console, and boots',
  async () => {
    const files = { 'new.lqxupdate': await readFile(await makeGoodBundle()) }
    const drive = await UsbDrive.make('update', files, 1024)
    machine = await resumeHost('update-usb')
    const { url, fingerprint } = machine
    await drive.layBeside(machine)
    await drive.plugInto(machine)
    const isThere = async () => (await machine?.sh('lsblk -ndo TRAN,FSTYPE'))?.output.includes('vfat')
    await until('the drive is there', isThere, { deadlineMs: 60_000 })

    await machine.appliance.waitForSerial(/Press Enter for the menu/, STEP_MS)
    const terminal = serialTerminal(machine.appliance)
    await terminal.type('\r')
    const { groups } = await until(
      'the menu',
      async () =>
        /(?<number>\d+)\) Update from a USB drive[\s\S]*Exit\nNumber: $/.exec(await terminal.shown()) ?? undefined,
      { deadlineMs: STEP_MS, everyMs: 500 },
    )
    await terminal.type(`${groups?.number}\r`)
    const dialogue = [
      [new RegExp(`1\\) new\\.lqxupdate: version ${GOOD.replaceAll('.', '\\.')}, [\\s\\S]*Number: $`), '1'],
      [/Install version .*\[y\/N\] $/, 'y'],
      [/Type "reboot" to continue: $/, 'reboot'],
    ] as const
    await talk(terminal, dialogue, STEP_MS)

    const runsIt = async () => {
      const fresh = await ApiClient.connect(url, fingerprint)
      await fresh.login(PASSWORD)
      const { items } = await fresh.get<{ items: Host[] }>('/api/v1/hosts')
      const update = await fresh.get<HostUpdate>(`/api/v1/hosts/${items[0]?.id}/update`)
      return update.last?.outcome === 'succeeded' && update
    }
    const update = await until('the new version is kept', runsIt, { deadlineMs: 2 * STEP_MS, everyMs: 5_000 })
    expect(update).toMatchObject({ running: GOOD, next: GOOD })
    expect((await machine.sh('. /usr/lib/os-release && echo $IMAGE_VERSION')).output.trim()).toBe(GOOD)
  },
  6 * STEP_MS,
)

import { afterEach, beforeEach, expect, it } from 'vitest'
import { testCore } from '../../testing/core.ts'
import { bootHandlers } from './boot.handlers.ts'
import type { BootHandlers } from './boot.server.ts'
import { type MachineList, machineList } from './machines.ts'
import { pxeStore } from './pxe.store.ts'

const MAC = '52:54:00:12:34:56'
const [ITSELF, OTHER] = ['192.0.2.20', '192.0.2.66']
let core: ReturnType<typeof testCore>
let machines: MachineList
let handlers: BootHandlers

beforeEach(() => {
  core = testCore()
  machines = machineList(core.hostId, pxeStore(core.hostStore), { onChange: () => {} })
  handlers = bootHandlers({
    base: 'http://host',
    system: { version: '1', commandLine: 'roothash=sim', files: new Map() },
    machines,
    unassigned: () => 'disk',
    isNeighbour: async address => address === ITSELF,
    onError: () => {},
  })
})
afterEach(() => core.close())

const boot = async (caller: string): Promise<string> => {
  const response = await handlers.get(new URL(`http://host/boot.ipxe?mac=${MAC}`), caller)
  return response !== undefined && 'text' in response ? response.text : ''
}

it("a client with another machine's address gets no answer file, and does not end its installation", async () => {
  await machines.assign([{ mac: MAC, hostName: null }], 'version: 1')
  expect(await boot(OTHER)).toContain('no answer file is served')
  const token = /answers\/(\S+)/.exec(await boot(ITSELF))?.[1] ?? ''
  expect((await machines.fetchAnswerFile(token))?.mac).toBe(MAC)
  expect(await boot(OTHER)).toContain('no answer file is served')
  expect(machines.list()).toMatchObject([{ status: 'installing', address: ITSELF }])
  expect(await machines.report(token, { event: 'progress', percent: 5, message: '' })).toBe(true)
  expect(await boot(ITSELF)).toContain('listed as failed')
})

import { once } from 'node:events'
import { type Duplex, duplexPair, PassThrough } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { OpenConnection } from '../../network/security/connection.schema.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { receiveConnections, sendConnections } from './connections.ts'

const NIC = newId()
const VM = { config: { nics: [{ id: NIC }] } } as StoredVm
const to = (port: number, adapterId = NIC): OpenConnection => ({
  adapterId,
  protocol: 'tcp',
  source: '192.0.2.10',
  destination: '192.0.2.20',
  sourcePort: 40_000,
  port,
})

function lastReceived(session: Duplex): () => OpenConnection[] {
  const batches: OpenConnection[][] = []
  receiveConnections(VM, session, async batch => void batches.push(batch))
  return () => batches.at(-1) ?? []
}

describe('the connections of a migrating VM', () => {
  it('are sent again when its memory has been transferred, without those of other VMs', async () => {
    const [source, target] = duplexPair()
    const memory = new PassThrough()
    let open = [to(22)]
    const context = { security: { isTracked: () => true, connectionsOf: async () => open } } as unknown as VmContext
    const received = lastReceived(target)
    sendConnections(context, VM, source, memory)
    await expect.poll(received).toEqual([to(22)])
    open = [to(443), to(80, newId())]
    memory.end()
    await expect.poll(received).toEqual([to(443)])
    memory.destroy()
  })

  it.each(['', 'no JSON\nand more\n'])('let the session end after %j', async text => {
    const [source, target] = duplexPair()
    const received = lastReceived(target)
    source.end(text)
    await once(target, 'end')
    expect(received()).toEqual([])
  })
})

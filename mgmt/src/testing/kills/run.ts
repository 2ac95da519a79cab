import { randomBytes } from 'node:crypto'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { exec } from '../../system/exec.ts'
import { randomFrom } from '../simulation/random.ts'
import { guestWrites, type Inventory } from './inventory.ts'
import { KilledHost, type Place } from './killed-host.ts'
import { IMAGE } from './operations.ts'
import { chooseOperation, FILES, outcomesOf, type Samples, writersIn } from './plan.ts'

const MIB = 1024 * 1024
const textOf = (value: unknown) => JSON.stringify(value, undefined, 1).replace(/\n\s*/g, ' ')

/** A VM with data, an image, and the files that are uploaded later. */
async function setUp(host: KilledHost, home: string) {
  const raw = join(home, 'system.raw')
  await writeFile(raw, Buffer.concat([randomBytes(MIB), Buffer.alloc(2 * MIB)]))
  await exec('qemu-img', ['convert', '-f', 'raw', '-O', 'vmdk', raw, join(home, FILES.disk)])
  await host.perform({ kind: 'upload', image: IMAGE, file: FILES.disk })
  await host.perform({ kind: 'create', vm: 'first' })
  const created = await host.inventory()
  const written = await guestWrites(created, 'first', 1)
  await host.perform({ kind: 'export', vm: 'first', file: FILES.ova })
  await host.perform({ kind: 'clone', vm: 'first', name: 'copy', linked: false, count: 1 })
  await host.perform({ kind: 'take', vm: 'copy', snapshot: 'state 0' })
  await host.perform({ kind: 'clone', vm: 'first', name: 'linked', linked: true, count: 2 })
  const samples: Samples = {
    created: created.state.machines.first?.disks ?? [],
    imported: written.state.machines.first?.disks ?? [],
    uploaded: created.state.images[IMAGE] ?? '',
  }
  return { samples, begin: await host.inventory() }
}

/** Uploads and further images are deleted, so that the host stays small. */
async function tidied(host: KilledHost, now: Inventory): Promise<Inventory> {
  const images = Object.keys(now.state.images).filter(name => name !== IMAGE)
  if (images.length === 0 && now.state.uploads.length === 0) return now
  await host.perform({ kind: 'tidy', images })
  return await host.inventory()
}

/**
 * Kills the service of one host in the middle of operations, again and again. After each restart, records, definitions
 * and files have to agree, with the contents from before or after the operation. With an odd seed, each restart begins without
 * quorum. Returns how often each operation was killed.
 */
export async function killRepeatedly(seed: number, kills: number, place: Place) {
  const random = randomFrom(seed)
  const counts = new Map<string, number>()
  let refusedCommits = 0
  await mkdir(place.home)
  await using host = await KilledHost.start(place)
  let { samples, begin: now } = await setUp(host, place.home)
  for (let kill = 1; kill <= kills; kill++) {
    const { state, basesOf } = await guestWrites(now, random.pick(writersIn(now.state)), 1 + (kill % 255))
    const operation = chooseOperation(random, state, basesOf, kill)
    // A third of them is killed right after its end.
    const step = 1 + random.below(1.5 * host.lengthOf(operation))
    const moment = { step, delayMs: random.oneIn(3) ? random.below(15) : 0 }
    try {
      await host.perform(operation, moment)
      counts.set(operation.kind, (counts.get(operation.kind) ?? 0) + 1)
      // Sometimes the next one does not live long either.
      if (random.oneIn(8)) await host.restart({ moment: { step: 1 + random.below(60), delayMs: 0 } })
      refusedCommits += await host.restart({ hasQuorum: seed % 2 === 0 })
      now = await host.inventory()
      if (!outcomesOf(operation, state, samples).some(allowed => isDeepStrictEqual(allowed, now.state)))
        throw new Error(`neither done nor undone:\n${textOf(state)}\n${textOf(now.state)}`)
      now = await tidied(host, now)
    } catch (cause) {
      const when = `kill ${kill}, ${textOf(operation)} at ${textOf(moment)}`
      throw new Error(`${when}: ${cause}\n${host.log}`, { cause })
    }
  }
  return { counts, refusedCommits }
}

import { randomBytes } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { beforeAll, describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import { exec } from '../../../mgmt/src/system/exec.ts'
import { IMAGE, type Operation } from '../../../mgmt/src/testing/kills/operations.ts'
import {
  chooseOperation,
  FILES,
  outcomesOf,
  type Samples,
  type State,
  writersIn,
} from '../../../mgmt/src/testing/kills/plan.ts'
import { type Random, randomFrom } from '../../../mgmt/src/testing/simulation/random.ts'
import { emptyBin } from '../../lib/recycle-bin.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { SERVICE, waitForRestart } from '../kill-service.ts'
import { contentsOf, type Found, listFiles, takeInventory } from '../vm-inventory.ts'
import { type Contents, operationsOverApi, Refusal } from '../vm-operations.ts'

/** Operations to interrupt; the service is killed once for several of them, because it takes long to start here. */
const KILLS = Number(process.env.KILLS ?? 40)
const AT_ONCE = 5
const SEED = Number(process.env.SEED ?? 512193)
const RUN_MS = 45 * 60_000
/** The service is killed so long after the requests at most; adapted to how long they take. */
const FIRST_DELAY_MS = 1_000
const MIB = 1024 * 1024
/** Created with the first secret, and kept. */
const KEYRING = '/var/lib/limiquantix/secrets.key'
/** A guest that runs all the time. */
const RUNNING = 'alive'
const WRITE = 'sh dd if=/dev/urandom of=/dev/vda bs=1k seek=2048 count=1 conv=fsync; echo written'

/** Files that are uploaded: a disk of another format, and the OVA of a VM. */
async function foreignDisk(): Promise<Buffer> {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-vm-crash-'))
  try {
    const [raw, disk] = [join(directory, 'raw'), join(directory, 'vmdk')] as const
    await writeFile(raw, Buffer.concat([randomBytes(MIB), Buffer.alloc(2 * MIB)]))
    await exec('qemu-img', ['convert', '-f', 'raw', '-O', 'vmdk', raw, disk])
    return await readFile(disk)
  } finally {
    await rm(directory, { recursive: true })
  }
}

/** Several operations, each on another VM. */
function chooseSome(random: Random, { state, basesOf }: Found, first: number): Operation[] {
  const machines = { ...state.machines }
  const chosen: Operation[] = []
  while (chosen.length < AT_ONCE && Object.keys(machines).length > 0) {
    const operation = chooseOperation(random, { ...state, machines }, basesOf, first + chosen.length)
    if ('vm' in operation) delete machines[operation.vm]
    chosen.push(operation)
  }
  return chosen
}

/** The contents of snapshots are known from the state before, and not read. */
const withoutContents = ({ machines, images, uploads }: State) => ({
  machines: Object.fromEntries(
    Object.entries(machines).map(([name, vm]) => [name, { ...vm, snapshots: Object.keys(vm.snapshots).sort() }]),
  ),
  images: Object.keys(images).sort(),
  uploads: uploads.toSorted(),
})

/** The service is killed in the middle of several operations on VMs at a time; afterwards, each is complete or undone. */
export function vmCrashStage(context: StageContext, otherPool: () => Promise<object>): void {
  describe('kill -9 of the service during operations on VMs', () => {
    const random = randomFrom(SEED)
    const contents = {} as Contents
    let perform: ReturnType<typeof operationsOverApi>
    let samples: Samples
    let empty: ReadonlyMap<string, string>
    let now: Found
    let kept: string[]
    const seenTasks = new Set<string>()
    const done = async (operation: Operation) => {
      const accepted = await perform(operation)
      if (accepted !== undefined) await taskDone(context.api, accepted, TASK_MS)
      return accepted?.resourceId
    }
    /** `whyNot` objects to a state that is consistent, but which the service has yet to clean up. */
    const settled = async (whyNot?: (found: Found) => string | undefined): Promise<Found> => {
      let wrong: string[] = []
      const look = async () => {
        const found = await takeInventory(context, empty)
        if ('wrong' in found) {
          wrong = found.wrong
          return undefined
        }
        const objection = whyNot?.(found)
        wrong = objection === undefined ? [] : [objection]
        return objection === undefined && found
      }
      return await until('records, definitions and files agree', look, { deadlineMs: 240_000, everyMs: 1_000 }).catch(
        cause => {
          throw new Error(`${cause}\n${wrong.join('\n')}`)
        },
      )
    }
    /** Keeps what is known about the contents of snapshots. */
    const adopt = (found: Found, known: State): Found => ({ ...found, state: known })

    const guestWrites = async (name: string, value: number): Promise<Found> => {
      const [paths = [], machine] = [now.pathsOf.get(name), now.state.machines[name]]
      if (machine === undefined) return now
      if (machine.isOn) {
        using serial = await guestConsole(context, await context.vm(name))
        await serial.command(WRITE, /\nwritten/, TASK_MS)
      } else {
        const writes = paths.map(path => `qemu-io -f qcow2 -c 'write -q -P ${value} 2M 1k' ${path}`)
        await context.run(writes.join(' && '))
      }
      const disks = await contentsOf(context, paths)
      return adopt(now, { ...now.state, machines: { ...now.state.machines, [name]: { ...machine, disks } } })
    }

    beforeAll(async () => {
      const pool = { name: 'other', source: await otherPool() }
      await taskDone(context.api, await context.api.post<{ taskId: string }>('/api/v1/pools', pool), TASK_MS)
      contents[FILES.disk] = await foreignDisk()
      perform = operationsOverApi(context, contents)
      empty = await listFiles(context)
      await done({ kind: 'upload', image: IMAGE, file: FILES.disk })
      await done({ kind: 'create', vm: 'first' })
      // Its firmware and its TPM get their files, and no guest runs.
      await context.virsh('start --paused first && virsh -q destroy first')
      const { id: cdromImageId } = await context.image('guest-iso')
      const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const }]
      await context.createVm({ name: RUNNING, memoryMiB: 128, cdromImageId, disks, tpm: true, start: true })
      now = await settled()
      const created = now.state.machines.first?.disks ?? []
      now = await guestWrites('first', 1)
      const exported = `/api/v1/exports/${await done({ kind: 'export', vm: 'first' })}`
      const { bytes } = await context.api.call('GET', `${exported}/content`, { timeoutMs: TASK_MS })
      await context.api.call('DELETE', exported)
      contents[FILES.ova] = bytes
      samples = { created, imported: now.state.machines.first?.disks ?? [], uploaded: '' }
      await done({ kind: 'clone', vm: 'first', name: 'linked', linked: true, count: 2 })
      await done({ kind: 'clone', vm: 'first', name: 'copy', linked: false, count: 1 })
      await done({ kind: 'take', vm: RUNNING, snapshot: 'state 0' })
      const { first, [RUNNING]: running } = now.state.machines
      now = await settled()
      const taken = { 'For the clone linked-1': first?.disks ?? [] }
      const machines = { ...now.state.machines }
      if (machines.first) machines.first = { ...machines.first, snapshots: taken }
      if (machines[RUNNING])
        machines[RUNNING] = { ...machines[RUNNING], snapshots: { 'state 0': running?.disks ?? [] } }
      now = adopt(now, { ...now.state, machines })
      kept = Object.keys(now.state.images)
    }, 1_200_000)

    it(
      `${KILLS} operations are completed or undone (SEED=${SEED})`,
      async () => {
        const counts = { operations: 0, interrupted: 0, kills: 0 }
        let longest = FIRST_DELAY_MS
        while (counts.operations < KILLS) {
          now = await guestWrites(random.pick(writersIn(now.state)) ?? '', 1 + (counts.kills % 255))
          const before = now.state
          const operations = chooseSome(random, now, counts.operations)
          const delay = random.below(longest)
          const what = `kill ${counts.kills + 1} after ${delay} ms of ${JSON.stringify(operations)}`
          console.info(new Date().toISOString().slice(11, 19), what)
          // Each restart takes longer than the one before, unless systemd forgets those.
          await context.run('systemctl reset-failed limiquantixd')
          const pid = await context.run(SERVICE)
          const killed = context.run(`sleep ${delay / 1000}; kill -9 ${pid}`)
          const refused: string[] = []
          const request = async (operation: Operation) => {
            try {
              await perform(operation)
            } catch (error) {
              // The others were cut off.
              if (error instanceof Refusal) refused.push(error.message)
            }
          }
          await Promise.all([killed, ...operations.map(request)])
          expect(refused, what).toEqual([])
          await waitForRestart(context, pid)
          // Sometimes the next one does not live long either.
          if (random.oneIn(5)) {
            const next = await context.run(SERVICE)
            await context.run(`sleep ${random.below(3_000) / 1000}; kill -9 ${next}`)
            await waitForRestart(context, next)
          }
          const outcomes = operations.reduce<State[]>(
            (states, operation) => states.flatMap(state => outcomesOf(operation, state, samples)),
            [before],
          )
          const outcomeOf = ({ state }: Found) =>
            outcomes.find(each => isDeepStrictEqual(withoutContents(each), withoutContents(state)))
          const whyNot = (seen: Found) =>
            outcomeOf(seen)
              ? undefined
              : `neither done nor undone:\n${JSON.stringify([before, withoutContents(seen.state)])}`
          const found = await settled(whyNot).catch(cause => {
            throw new Error(`${what}: ${cause}`)
          })
          now = adopt(found, outcomeOf(found) ?? before)

          const { items } = await context.api.get<{ items: Task[] }>(`/api/v1/tasks?limit=${4 * AT_ONCE}`)
          const since = items.filter(({ status, error }) => status === 'failed' && error?.code === 'interrupted')
          const interrupted = since.filter(({ id }) => !seenTasks.has(id))
          for (const { id } of interrupted) seenTasks.add(id)
          longest = Math.max(300, longest * (interrupted.length >= operations.length - 1 ? 1.2 : 0.9))
          counts.operations += operations.length
          counts.interrupted += interrupted.length
          counts.kills += 1
          const images = Object.keys(now.state.images).filter(name => !kept.includes(name))
          if (images.length > 0 || now.state.uploads.length > 0) {
            await done({ kind: 'tidy', images })
            now = adopt(now, outcomesOf({ kind: 'tidy', images }, now.state, samples)[0] ?? now.state)
          }
        }
        console.info(`${JSON.stringify(counts)}, SEED=${SEED}`)
      },
      RUN_MS,
    )

    it('all snapshots still have their contents', async () => {
      for (const [vm, { snapshots, template }] of Object.entries(now.state.machines)) {
        for (const [snapshot, disks] of template ? [] : Object.entries(snapshots)) {
          await done({ kind: 'revert', vm, snapshot })
          const paths = (await settled()).pathsOf.get(vm) ?? []
          expect(await contentsOf(context, paths), `${snapshot} of ${vm}`).toEqual(disks)
        }
      }
    }, 1_200_000)

    it('when all VMs are deleted, the host is as it was', async () => {
      await context.act((await context.vm(RUNNING)).id, 'stop')
      for (const vm of Object.keys(now.state.machines)) await done({ kind: 'template', vm, template: false })
      // Originals of linked clones go after them.
      for (let left = Object.keys(now.state.machines); left.length > 0;) {
        const free = left.filter(name => left.every(other => !now.basesOf.get(other)?.has(name)))
        for (const vm of free) await done({ kind: 'delete', vm })
        left = left.filter(name => !free.includes(name))
      }
      await done({ kind: 'tidy', images: [IMAGE] })
      await emptyBin(context.api)
      const files = [...(await listFiles(context)).keys()].filter(path => !empty.has(path) && path !== KEYRING)
      expect(files).toEqual([])
      expect(await context.virsh('list --all --name')).toBe('')
    }, 1_200_000)
  })
}

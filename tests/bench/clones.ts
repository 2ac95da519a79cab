import { taskDone } from '../lib/tasks.ts'
import type { StageContext } from '../system/context.ts'
import { quantile } from './load.ts'

const CLONES = 64
const PAIRS = 5
const DEADLINE_MS = 900_000
const DIR = '/run/bench-clones'

export interface ClonesResult {
  /** Milliseconds for 64 linked clones: in one request, and by a script with prepared definitions. */
  oursMs: number
  bareMs: number
  /** The median linked clone of a disk of 100 GiB, and of 1 GiB. */
  largeMs: number
  smallMs: number
}

/** Milliseconds that a command takes inside the appliance, by the appliance's own clock. */
async function timed(context: StageContext, command: string, deadlineMs: number): Promise<number> {
  const out = await context.run(
    `s=$(date +%s%N); ${command} >/dev/null || exit 1; e=$(date +%s%N); echo $(( (e - s) / 1000 ))`,
    deadlineMs,
  )
  return Number(out) / 1000
}

async function template(context: StageContext, name: string, sizeGiB: number): Promise<string> {
  const accepted = await context.api.post<{ taskId: string; resourceId: string }>('/api/v1/vms', {
    name,
    cpus: 1,
    memoryMiB: 128,
    firmware: 'bios',
    disks: [{ sizeGiB }],
  })
  await taskDone(context.api, accepted, DEADLINE_MS)
  const body = { template: true }
  const path = `/api/v1/vms/${accepted.resourceId}`
  const { status } = await context.api.call('PATCH', path, { body, headers: { 'if-match': '*' } })
  if (status !== 200) throw new Error(`${name} does not become a template: ${status}`)
  return accepted.resourceId
}

/** Milliseconds of the task, on the service's clock. */
async function clone(context: StageContext, id: string, name: string, count = 1): Promise<number> {
  const body = { name, count, linked: true }
  const accepted = await context.api.post<{ taskId: string }>(`/api/v1/vms/${id}/actions/clone`, body)
  const { createdAt, endedAt } = await taskDone(context.api, accepted, DEADLINE_MS)
  return Date.parse(endedAt ?? '') - Date.parse(createdAt)
}

/** 64 definitions like that of a clone, each with a name, an id and a disk of its own; then the measured commands. */
async function bareLoop(context: StageContext, cloneName: string): Promise<number> {
  await context.run(`mkdir -p ${DIR}; virsh -q dumpxml --inactive ${cloneName} >${DIR}/clone.xml`)
  const disk = await context.run(`sed -n "s/.*<source file='\\(.*volumes.*\\)'.*/\\1/p" ${DIR}/clone.xml | head -n 1`)
  const base = await context.run(
    `qemu-img info -U --output=json "$(readlink -f ${disk})" | sed -n 's/.*"full-backing-filename": "\\(.*\\)".*/\\1/p' | head -n 1`,
  )
  const id = await context.run(`virsh -q domuuid ${cloneName}`)
  await context.run(
    `for i in $(seq ${CLONES}); do sed "s/${id}/$(cat /proc/sys/kernel/random/uuid)/g; s/<name>.*</<name>bare-$i</; s|${disk}|${DIR}/$i.qcow2|; /<mac address/d" ${DIR}/clone.xml >${DIR}/$i.xml; done`,
  )
  const create = `qemu-img create -q -f qcow2 -F qcow2 -b ${base} ${DIR}/$i.qcow2`
  return await timed(
    context,
    `for i in $(seq ${CLONES}); do ${create} && virsh -q define ${DIR}/$i.xml || exit 1; done`,
    DEADLINE_MS,
  )
}

export async function measureClones(context: StageContext): Promise<ClonesResult> {
  const small = await template(context, 'bench-small', 1)
  const large = await template(context, 'bench-large', 100)
  // The first one makes the template keep the state that all are based on.
  await clone(context, small, 'small-first')
  await clone(context, large, 'large-first')
  const times = { small: [] as number[], large: [] as number[] }
  for (let pair = 0; pair < PAIRS; pair++) {
    times.small.push(await clone(context, small, `small-${pair}`))
    times.large.push(await clone(context, large, `large-${pair}`))
  }
  const median = (values: number[]) =>
    quantile(
      values.toSorted((a, b) => a - b),
      0.5,
    )
  const oursMs = await clone(context, small, 'many', CLONES)
  const bareMs = await bareLoop(context, 'small-first')
  return { oursMs, bareMs, largeMs: median(times.large), smallMs: median(times.small) }
}

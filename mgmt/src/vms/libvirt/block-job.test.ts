import { expect, test } from 'vitest'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { followJob } from './block-job.ts'

const disk = { target: 'vda', files: ['/old'], mirror: '/new', hasCaughtUp: true }

/** A running guest, and what was done to it. */
function guest() {
  const calls: string[] = []
  const note = (call: string) => async () => void calls.push(call)
  const virsh = {
    alone: async (_: string, [, , how]: string[]) => {
      if (how === '--raw') return ' cur=3\n end=4\n'
      calls.push(String(how))
      return ''
    },
    states: async () => [{ values: new Map([['state.state', '1']]) }],
    suspend: note('suspend'),
    resume: note('resume'),
  } as unknown as Virsh
  const job = {
    first: disk,
    failure: 'it failed',
    onMoved: note('moved'),
    abort: note('abort'),
    isDone: ({ files }: { files: string[] }) => files[0] === '/new',
    find: async () => ({ ...disk, files: ['/new'] }),
  }
  return { calls, virsh, job }
}

test('the guest is paused until its move to the copy is recorded', async () => {
  const { calls, virsh, job } = guest()
  const reported: number[][] = []
  const task = { signal: new AbortController().signal, progress: (...each: number[]) => void reported.push(each) }
  await followJob(virsh, 'id', job, task)
  expect(reported).toEqual([[3, 4]])
  expect(calls).toEqual(['suspend', '--pivot', 'moved', 'resume'])
})

test('a cancelled job is aborted, and the guest keeps its file', async () => {
  const { calls, virsh, job } = guest()
  const task = { signal: AbortSignal.abort(new Error('cancelled')), progress: () => {} }
  await expect(followJob(virsh, 'id', job, task)).rejects.toThrow('cancelled')
  expect(calls).toEqual(['abort'])
})

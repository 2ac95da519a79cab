import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import { expect, it } from 'vitest'
import { ApiError } from '../api/errors.ts'
import { processChannel } from './channel.ts'

function connected() {
  const [there, back] = [new PassThrough(), new PassThrough()]
  const heard: string[] = []
  const calls = {
    describe: (first: number | undefined, second: null) => `${first} ${second}`,
    note: (text: string) => void heard.push(text),
    fail(isExplained: boolean) {
      throw isExplained ? new ApiError('no_space', 'Full.', { details: { pool: 'a' } }) : new Error('broken')
    },
    async wait(signal: AbortSignal, then: string) {
      await once(signal, 'abort')
      heard.push(then)
      throw new Error('aborted')
    },
  }
  processChannel(there, back, calls, () => new Error('the caller is gone'))
  return { ...processChannel<typeof calls>(back, there, {}, () => new Error('gone')), back, heard }
}

it('passes arguments, results and notifications as they are', async () => {
  const { call, notify, heard } = connected()
  notify('fail', false)
  notify('note', 'first')
  expect(await call('describe', undefined, null)).toBe('undefined null')
  expect(await call('note', 'second')).toBeUndefined()
  expect(heard).toEqual(['first', 'second'])
})

it('keeps the code and the details of an error, and gives others a code', async () => {
  const { call } = connected()
  await expect(call('fail', true)).rejects.toMatchObject({ status: 507, message: 'Full.', details: { pool: 'a' } })
  await expect(call('fail', false)).rejects.toMatchObject({ status: 503, message: 'broken' })
})

it('rejects a cancelled call with its reason, once the other side has stopped', async () => {
  const { call, heard, callsUnderWay } = connected()
  const cancel = new AbortController()
  const waiting = call('wait', cancel.signal, 'stopped')
  cancel.abort('cancelled')
  await expect(waiting).rejects.toBe('cancelled')
  expect([heard, callsUnderWay()]).toEqual([['stopped'], 0])
})

it.each(['', '{"type":"resu'])('rejects all calls when its input ends with %j, and still notifies', async rest => {
  const { call, notify, back, heard } = connected()
  const waiting = call('wait', new AbortController().signal, '')
  back.end(rest)
  await expect(waiting).rejects.toThrow('gone')
  await expect(call('note', 'late')).rejects.toThrow('gone')
  notify('note', 'last')
  await expect.poll(() => heard).toEqual(['last'])
})

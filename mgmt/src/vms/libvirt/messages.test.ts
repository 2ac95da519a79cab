import { describe, expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { VirshError } from '../../system/libvirt/virsh-error.ts'
import { asApiError, powerOf, problemOf } from './messages.ts'

const stats = (values: Record<string, string>) => ({ name: 'a', values: new Map(Object.entries(values)) })
const state = (number: number, reason = 0) => stats({ 'state.state': `${number}`, 'state.reason': `${reason}` })

describe('power states of libvirt', () => {
  test.each([
    [1, 1, 'running'],
    [3, 1, 'paused'],
    [4, 0, 'shutting-down'],
    [5, 1, 'off'],
    [5, 3, 'crashed'],
    [6, 1, 'crashed'],
    [0, 0, 'unknown'],
    [99, 0, 'unknown'],
  ])('state %i, reason %i is %s', (number, reason, power) => {
    expect(powerOf(state(number, reason))).toBe(power)
  })

  test('a guest that paused for lack of space or by its watchdog reports that, one that a user paused does not', () => {
    expect(problemOf(state(3, 5))).toContain('lack of space')
    expect(problemOf(state(3, 6))).toContain('watchdog')
    expect(problemOf(state(3, 1))).toBeNull()
    expect(problemOf(state(5, 3), 'poweroff')).toContain('watchdog')
    expect(problemOf(state(5, 3), 'reset')).toContain('stopped unexpectedly')
  })
})

describe('failures of libvirt', () => {
  const errorOf = (reason: string, disconnected = false) => asApiError(new VirshError('start', reason, disconnected))
  test.each([
    [
      'unsupported configuration: Emulator does not support virt type kvm: could not find capabilities for domaintype=kvm',
      'illegal_state',
    ],
    ['internal error: process exited: qemu: Failed to get "write" lock Is another process using the image', 'in_use'],
    ['unable to write: No space left on device', 'no_space'],
    ['Requested operation is not valid: domain is already running', 'illegal_state'],
    ["operation failed: domain 'x' already exists with uuid 1", 'name_taken'],
    ['an unknown message', 'unavailable'],
  ])('%s', (reason, code) => {
    expect(errorOf(reason)).toMatchObject({ code })
  })

  test('a lost connection is "try again"; errors that are not from libvirt pass unchanged', () => {
    expect(errorOf('no answer', true)).toMatchObject({ code: 'unavailable' })
    const own = new ApiError('no_space', 'full')
    expect(asApiError(own)).toBe(own)
  })
})

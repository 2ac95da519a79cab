import { z } from 'zod'
import { Time } from './agent.parse.ts'
import type { Ask } from './agent.ts'

/** Two clocks count as equal within this time. */
const SAME_TIME_MS = 2_000

/** In whole seconds, positive when the guest is ahead. The reply was given at some moment of the query. */
export async function clockOffsetOf(ask: Ask): Promise<number> {
  const asked = Date.now()
  const time = (await ask('guest-get-time', Time)) / 1e6
  const offsetMs = time - Math.min(Math.max(time, asked), Date.now())
  return Math.abs(offsetMs) < SAME_TIME_MS ? 0 : Math.round(offsetMs / 1000)
}

export async function setClock(ask: Ask): Promise<void> {
  const began = Date.now()
  await ask('guest-set-time', z.unknown(), { time: began * 1e6 }).catch(async error => {
    // Without the program hwclock, as in Debian 13, the system's clock is set although the agent reports an error.
    if (Math.abs(await clockOffsetOf(ask)) * 1000 > Date.now() - began + SAME_TIME_MS) throw error
  })
}

/**
 * Kills a service at a moment of its work: its calls to the machine and the store are counted, and the n-th one never
 * returns, whether it took effect or not. Nor do later ones.
 */
export function deathAt() {
  const state = { calls: 0, dies: Number.POSITIVE_INFINITY, after: false }
  const died = Promise.withResolvers<void>()
  const hanging: ((reason: Error) => void)[] = []
  const over = new Error('the test is over')
  let isOver = false
  const never = () => {
    died.resolve()
    return new Promise<never>((_, reject) => (isOver ? reject(over) : void hanging.push(reject)))
  }
  return {
    state,
    died: died.promise,

    /** Counts the calls of `target`, except read-only ones. */
    killable<T extends object>(target: T, readOnly: RegExp): T {
      const wrap = (name: string, value: unknown) => {
        if (typeof value !== 'function' || readOnly.test(name)) return value
        return async (...parameters: unknown[]) => {
          state.calls += 1
          if (state.calls > state.dies) return await never()
          if (state.calls === state.dies && !state.after) return await never()
          const result: unknown = await value.apply(target, parameters)
          return state.calls === state.dies ? await never() : result
        }
      }
      return Object.fromEntries(Object.entries(target).map(([name, value]) => [name, wrap(name, value)])) as T
    },

    /** Kills the service at `moment`, counted from now: each call has two, before and after it takes effect. */
    killAt(moment: number) {
      state.dies = state.calls + Math.ceil(moment / 2)
      state.after = moment % 2 === 0
    },

    /** Ends calls that hang, and those that would, so that no test waits for them. */
    releaseCalls() {
      isOver = true
      for (const reject of hanging.splice(0)) reject(over)
    },
  }
}

/** Read-only methods of a driver of VMs. */
export const READS_OF_VMS =
  /^(list|get|copyState|isExpecting|samples|events|isAutostartDue|autostartDone|close|simulate)$/

import type { ApiRequest } from '../../../automation/commands/snippets.ts'

let recorded: ApiRequest[] | undefined
/** Recorded actions that waited for something before their first request, and so have outlived the recording. */
const late = new Set<Promise<unknown>>()

export const isRecording = (): boolean => recorded !== undefined

/**
 * The changes that `submit` requests synchronously, without sending them. These requests never complete, so nothing that
 * awaits one runs.
 */
export function recordRequests(submit: () => unknown): ApiRequest[] {
  recorded = []
  try {
    submit()
    return recorded.filter(({ method }) => method !== 'GET')
  } finally {
    recorded = undefined
  }
}

/** Runs an action during a recording. If it is late, all changes are refused until it has ended. */
export function recordAction(run: () => Promise<unknown>): void {
  const before = recorded?.length
  const running = run().catch(() => {})
  if (recorded?.length !== before) return
  late.add(running)
  void running.then(() => late.delete(running))
}

/** What to return instead of sending a request; undefined if it is to be sent. */
export function intercept(request: ApiRequest): Promise<never> | undefined {
  if (recorded) {
    recorded.push(request)
    return new Promise(() => {})
  }
  if (late.size === 0 || request.method === 'GET') return undefined
  return Promise.reject(new Error('Nothing was changed, because a form is being copied.'))
}

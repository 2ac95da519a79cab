import { queryOptions } from '@tanstack/react-query'
import { fetchBlob } from '../../../api/client.ts'

/** The host starts a process for each screenshot. */
const MAX_CONCURRENT = 3
const AGE_MS = 60_000
const WIDTH = 320

const waiting: (() => void)[] = []
let running = 0

async function limited<T>(run: () => Promise<T>): Promise<T> {
  if (running >= MAX_CONCURRENT) await new Promise<void>(resolve => waiting.push(resolve))
  running++
  try {
    return await run()
  } finally {
    running--
    waiting.shift()?.()
  }
}

/** A small picture of a VM's screen, taken when it becomes visible and at most once a minute. */
export const picture = (vmId: string) =>
  queryOptions({
    queryKey: ['screens', vmId],
    queryFn: ({ signal }) =>
      limited(async () => {
        signal.throwIfAborted()
        const file = await fetchBlob('GET', '/vms/{id}/screenshot', { params: { id: vmId }, signal })
        return await createImageBitmap(file, { resizeWidth: WIDTH, resizeQuality: 'medium' })
      }),
    staleTime: AGE_MS,
    refetchOnWindowFocus: false,
    retry: false,
  })

import type { DeletedItem } from '../../mgmt/src/storage/bin/bin.schema.ts'
import type { ApiClient } from './api.ts'
import { taskDone } from './tasks.ts'
import { until } from './wait.ts'

/** Purges all items, newest first. Earlier releases have no recycle bin. */
export async function emptyBin(api: ApiClient, deadlineMs = 120_000): Promise<void> {
  const isEmpty = async () => {
    const { status, body } = await api.call<{ items: DeletedItem[] }>('GET', '/api/v1/deleted-items')
    const items = status === 404 ? [] : body.items
    for (const { id } of items)
      await taskDone(api, await api.change('DELETE', `/api/v1/deleted-items/${id}`), deadlineMs)
    return items.length === 0
  }
  // One that the service is purging, or has purged with another, fails in the first round.
  await until('the recycle bin is empty', isEmpty, { deadlineMs, everyMs: 50 })
}

import { ALL_RECORDS } from '../kinds/keys.ts'
import type { Store } from './store.ts'

export const isEmpty = async (store: Store): Promise<boolean> =>
  (await store.list(ALL_RECORDS, { limit: 1 })).entries.length === 0

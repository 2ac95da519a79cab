import { read, readTagged } from './query.ts'

export const UPDATE_FEED_KEY = ['settings', 'one', 'update-feed'] as const

export const updateFeed = () => read([...UPDATE_FEED_KEY, 'status'], '/cluster/update-feed')
export const updateFeedSettings = () => readTagged(UPDATE_FEED_KEY, '/settings/update-feed')

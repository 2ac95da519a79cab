import { defineCollection } from '../kinds/declarations.ts'
export const taskCollection = defineCollection({
  name: 'tasks',
  noun: 'task',
  servedBy: 'holder',
  isFollowed: true,
  permissions: { read: 'tasks:read', write: 'tasks:write' },
})

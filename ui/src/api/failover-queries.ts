import { keepPreviousData, queryOptions } from '@tanstack/react-query'
import { read } from './query.ts'

/** Whether VMs of failed hosts start on others. It changes without an event. */
export const highAvailability = () =>
  queryOptions({
    ...read(['members', 'list', 'high-availability'], '/cluster/high-availability'),
    refetchInterval: ({ state: { data } }) => (data?.enabled ? 5000 : false),
  })

/** It follows from the VMs of all hosts. */
export const failoverCapacity = () =>
  queryOptions({
    ...read(['members', 'list', 'failover-capacity'], '/cluster/failover-capacity'),
    refetchInterval: 5000,
  })

/** An earlier result is never reused: the host may have returned since. */
export const vmRecoveryPreview = (hostId: string, where: { targetId?: string }, start: boolean) =>
  queryOptions({
    ...read(['members', 'one', hostId, 'vm-recovery', where, start], '/cluster/members/{id}/vm-recovery', {
      params: { id: hostId },
      query: { ...where, start },
    }),
    placeholderData: keepPreviousData,
    gcTime: 0,
  })

/** The regular check changes their status without an event. */
export const bmcs = () => queryOptions({ ...read(['members', 'list', 'bmcs'], '/cluster/bmcs'), refetchInterval: 5000 })

export const storageFencing = () =>
  queryOptions({ ...read(['members', 'list', 'storage-fencing'], '/cluster/storage-fencing'), refetchInterval: 5000 })

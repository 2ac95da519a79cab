import { type QueryKey, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { untagged, withCurrent } from '../api/current.ts'
import { fieldErrors } from '../api/errors.ts'
import { isRecording } from '../api/recording.ts'
import { useAction } from '../components/useAction.ts'
import { EditConflict } from './ConflictNotice.tsx'
import { changedFields, isSame, merge } from './merge.ts'

/** The resource that a draft is saved to, as it is now. `changes` are the fields in which the draft differs from it. */
export type Target<Resource, Draft> = { current: Resource; ifMatch: string; changes: Partial<Draft> }

export type FormOptions<Resource, Draft, Result> = {
  /** Undefined in a form that creates it. */
  resource: Resource
  /** Reads it again, with its ETag if it has one. */
  read: (resource: NoInfer<NonNullable<Resource>>) => Promise<NoInfer<NonNullable<Resource>>>
  /** The values of the fields. A conflict names a field by its key, so choose keys that resemble the labels. */
  toDraft: (resource: NoInfer<Resource>) => Draft
  /** Must build its request from these arguments, which include what others have changed. */
  save: (draft: NoInfer<Draft>, target: NoInfer<Target<NonNullable<Resource>, Draft>>) => Promise<Result>
  create?: (draft: NoInfer<Draft>) => Promise<Result>
  /** Message on success. */
  done?: string | ((result: Result, draft: NoInfer<Draft>) => string)
  refresh: readonly QueryKey[]
  onSuccess?: (result: Result) => void
}

type KeysOf<Draft, Value> = { [K in keyof Draft]-?: Draft[K] extends Value ? K : never }[keyof Draft]

/**
 * The state of a form that edits a resource (ADR 190). It follows the resource until the first input. Saving lays the
 * user's changes over the current values, and fails with an `EditConflict` where both have changed the same field.
 */
export function useForm<Resource extends object | undefined, Draft extends object, Result>(
  options: FormOptions<Resource, Draft, Result>,
) {
  const { resource, read, toDraft, save, create, done, refresh, onSuccess } = options
  type Edit = { base: Draft; draft: Draft }
  const client = useQueryClient()
  const [edit, setEdit] = useState<Edit>()
  const base = edit?.base ?? toDraft(resource && untagged(resource))
  const draft = edit?.draft ?? base

  async function send({ base, draft }: Edit): Promise<Result> {
    if (resource === undefined) {
      if (create === undefined) throw new Error('The current values have not been loaded yet. Try again.')
      return await create(draft)
    }
    if (isRecording())
      return await save(draft, { current: untagged(resource), ifMatch: '*', changes: changedFields(base, draft) })
    return await withCurrent(
      () => read(resource),
      (current, ifMatch) => {
        const theirs = toDraft(current)
        const { merged, conflicts } = merge(base, draft, theirs)
        if (conflicts.length === 0) return save(merged, { current, ifMatch, changes: changedFields(theirs, merged) })
        // The user is shown their values, so the next attempt may replace them.
        setEdit(now => ({ base: theirs, draft: merge(base, now?.draft ?? draft, theirs).merged }))
        throw new EditConflict(conflicts, () => {
          setEdit(now => ({ base: theirs, draft: merge(base, theirs, now?.draft ?? draft).merged }))
          action.reset()
        })
      },
    )
  }
  /** Keeps what was saved in the fields until the page has read it back. */
  async function settle(saved: Draft) {
    setEdit(now => now && { ...now, base: saved })
    await Promise.all(refresh.map(queryKey => client.invalidateQueries({ queryKey })))
    setEdit(now => (now?.draft === saved ? undefined : now))
  }
  const action = useAction<Edit, Result>({
    title: 'Save',
    quiet: true,
    run: send,
    ...(done && { done: (result, sent) => (typeof done === 'string' ? done : done(result, sent.draft)) }),
    onSuccess(result, sent) {
      void settle(sent.draft)
      onSuccess?.(result)
    },
  })

  const change = (part: Partial<Draft>) =>
    setEdit((now = { base, draft }) => ({ ...now, draft: { ...now.draft, ...part } }))
  const set = (key: keyof Draft, value: unknown) => change({ [key]: value } as Partial<Draft>)
  const isChanged = !isSame(base, draft)
  return {
    draft,
    change,
    isChanged,
    /** A `reason` for the button while there is nothing to save. */
    unchanged: isChanged ? null : 'No changes to save',
    isPending: action.isPending,
    error: action.error,
    errors: fieldErrors(action.error),
    mutate: () => action.mutate({ base, draft }),
    /** Saves the draft with values that are only known at the last step. */
    mutateWith: (part: Partial<Draft>) => action.mutate({ base, draft: { ...draft, ...part } }),
    discard() {
      setEdit(undefined)
      action.reset()
    },
    /** The properties of an `Input` or a `TextArea`. */
    text: (key: KeysOf<Draft, string>) => ({
      'data-name': key,
      value: draft[key] as string,
      onChange: (event: { target: { value: string } }) => set(key, event.target.value),
    }),
    /** The properties of a `Checkbox` or a `Switch`. */
    toggle: (key: KeysOf<Draft, boolean>) => ({
      checked: draft[key] as boolean,
      onChange: (isOn: boolean) => set(key, isOn),
    }),
    /** The properties of any other control. */
    field: <K extends keyof Draft>(key: K) => ({ value: draft[key], onChange: (value: Draft[K]) => set(key, value) }),
  }
}

export type FormState<Draft extends object> = ReturnType<typeof useForm<object, Draft, unknown>>

import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { UpdateFeedSettings } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, type Tagged } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { UPDATE_FEED_KEY, updateFeed, updateFeedSettings } from '../../api/update-feed-queries.ts'
import { CopyAs } from '../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../components/FormError.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'

function FeedForm({ current }: { current: Tagged<UpdateFeedSettings> }) {
  const denied = useDenied('settings:write')
  const feed = useQuery(updateFeed()).data
  const [enabled, setEnabled] = useState(current.enabled ?? true)
  const [url, setUrl] = useState(current.url ?? '')
  const save = useAction({
    title: 'Change the update feed',
    run: () =>
      api('PUT', '/settings/update-feed', { body: { enabled, url: url.trim() || null }, ifMatch: current.etag }),
    done: 'Update feed saved',
    refresh: [UPDATE_FEED_KEY],
    quiet: true,
  })
  const errors = fieldErrors(save.error)
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (denied === null) save.mutate()
  }
  const ifEmpty = feed?.defaultUrl ? 'to use the feed of your image' : 'to follow no feed'
  return (
    <form onSubmit={submit} className="flex flex-col gap-4">
      <Checkbox
        label="Check for new versions"
        hint="Hosts read the feed every six hours and raise an alert. They never install a version automatically."
        checked={enabled}
        onChange={setEnabled}
      />
      <Field label="Feed URL" error={errors.url} hint={`From the publisher of your images. Leave empty ${ifEmpty}.`}>
        <Input
          placeholder={feed?.defaultUrl ?? 'https://example.org/limiquantix.lqxfeed'}
          spellCheck={false}
          value={url}
          onChange={event => setUrl(event.target.value)}
        />
      </Field>
      {feed?.problem && <Notice tone="warn">{feed.problem}</Notice>}
      {errors.url === undefined && <FormError error={save.error} />}
      <div className="flex flex-wrap gap-2">
        <Button type="submit" variant="primary" busy={save.isPending} disabledReason={denied}>
          Apply
        </Button>
        <CopyAs reason={denied} />
      </div>
    </form>
  )
}

/** Where hosts learn of new versions. */
export function UpdateFeedCard() {
  const query = useQuery(updateFeedSettings())
  return (
    <Card title="Update feed">
      <QueryState query={query} what="the update feed">
        {current => <FeedForm key={current.etag} current={current} />}
      </QueryState>
    </Card>
  )
}

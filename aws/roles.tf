# One IAM role for each kind of process, with only the calls that it makes.
locals {
  # Servers and notifiers both go through the dead letters to erase a person's data.
  dead_letter_actions = ["sqs:GetQueueUrl", "sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:ChangeMessageVisibility"]
  bucket_arns         = { for name in local.buckets : name => aws_s3_bucket.this[name].arn }

  # Without s3:ListBucket, S3 reports a missing object as "access denied".
  grants = {
    server = [
      { Resource = aws_sqs_queue.notifications.arn, Action = ["sqs:GetQueueAttributes", "sqs:SendMessage"] },
      { Resource = aws_sqs_queue.dead_letters.arn, Action = concat(local.dead_letter_actions, ["sqs:GetQueueAttributes"]) },
      { Resource = local.bucket_arns.pictures, Action = ["s3:ListBucket"] },
      { Resource = "${local.bucket_arns.pictures}/*", Action = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"] },
    ]
    notifier = [
      {
        Resource = aws_sqs_queue.notifications.arn
        Action   = ["sqs:GetQueueAttributes", "sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:ChangeMessageVisibility"]
      },
      { Resource = aws_sqs_queue.dead_letters.arn, Action = concat(local.dead_letter_actions, ["sqs:SendMessage"]) },
    ]
    state = [
      { Resource = local.bucket_arns.backups, Action = ["s3:ListBucket"] },
      {
        Resource = "${local.bucket_arns.backups}/*"
        Action   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
      },
    ]
    reports = [
      { Resource = local.bucket_arns.reports, Action = ["s3:ListBucket"] },
      {
        Resource = "${local.bucket_arns.reports}/*"
        Action   = ["s3:GetObject", "s3:PutObject", "s3:ListMultipartUploadParts", "s3:AbortMultipartUpload"]
      },
    ]
  }

  assumed_by = { server = "ecs-tasks", notifier = "ecs-tasks", state = "ec2", reports = "ec2" }
  service_trust = {
    for service in ["ecs-tasks", "ec2"] : service => jsonencode({
      Version   = "2012-10-17"
      Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "${service}.amazonaws.com" } }]
    })
  }
}

resource "aws_iam_role" "this" {
  for_each           = local.assumed_by
  name               = "${var.name}-${each.key}"
  assume_role_policy = lookup(var.trust_policies, each.key, local.service_trust[each.value])
}

resource "aws_iam_role_policy" "this" {
  for_each = local.assumed_by
  name     = each.key
  role     = aws_iam_role.this[each.key].name
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [for grant in local.grants[each.key] : merge(grant, { Effect = "Allow" })]
  })
}

resource "aws_iam_instance_profile" "this" {
  for_each = { for role, service in local.assumed_by : role => service if service == "ec2" }
  name     = aws_iam_role.this[each.key].name
  role     = aws_iam_role.this[each.key].name
}

# The queue and buckets of one Martillo deployment. See docs/operating/aws.md.
terraform {
  required_version = ">= 1.8"
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.0"
    }
  }
}

data "aws_region" "current" {}

locals {
  # The longest that SQS allows. An expired message is deleted without a dead letter.
  retention_seconds = 14 * 24 * 3600
  buckets           = toset(["pictures", "backups", "reports"])

  region_settings = { AWS_REGION = data.aws_region.current.region }
  queue_settings = merge(local.region_settings, {
    SQS_QUEUE_URL              = aws_sqs_queue.notifications.url
    MARTILLO_SQS_CREATE_QUEUES = "never"
  })
  settings = {
    server   = merge(local.queue_settings, { MARTILLO_PICTURES = "s3://${aws_s3_bucket.this["pictures"].bucket}" })
    notifier = local.queue_settings
    state    = merge(local.region_settings, { MARTILLO_BACKUP_TO = "s3://${aws_s3_bucket.this["backups"].bucket}" })
  }
}

resource "aws_sqs_queue" "notifications" {
  name                      = "${var.name}-notifications.fifo"
  fifo_queue                = true
  sqs_managed_sse_enabled   = true
  message_retention_seconds = local.retention_seconds
  redrive_policy = jsonencode({
    deadLetterTargetArn = aws_sqs_queue.dead_letters.arn
    # Enough for the highest MARTILLO_WEBHOOK_ATTEMPTS_MAX. See docs/operating/cluster.md.
    maxReceiveCount = 210
  })
}

resource "aws_sqs_queue" "dead_letters" {
  name                      = "${var.name}-notifications-dead-letter.fifo"
  fifo_queue                = true
  sqs_managed_sse_enabled   = true
  message_retention_seconds = local.retention_seconds
}

# S3 encrypts new buckets and blocks public access to them by default.
resource "aws_s3_bucket" "this" {
  for_each      = local.buckets
  bucket_prefix = "${var.name}-${each.key}-"
}

# No role may delete a version, so an object that was deleted or overwritten can be recovered for a week.
resource "aws_s3_bucket_versioning" "this" {
  for_each = local.buckets
  bucket   = aws_s3_bucket.this[each.key].bucket
  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_bucket_lifecycle_configuration" "this" {
  for_each = local.buckets
  bucket   = aws_s3_bucket_versioning.this[each.key].bucket
  rule {
    id     = "clean-up"
    status = "Enabled"
    filter {}
    abort_incomplete_multipart_upload {
      days_after_initiation = 7
    }
    noncurrent_version_expiration {
      noncurrent_days = 7
    }
    expiration {
      expired_object_delete_marker = true
    }
  }
}

module "fargate" {
  source = "./fargate"
  count  = var.fargate == null ? 0 : 1

  name       = var.name
  options    = var.fargate
  queue_name = aws_sqs_queue.notifications.name
  services = {
    for role in ["server", "notifier"] : role => { role_arn = aws_iam_role.this[role].arn, settings = local.settings[role] }
  }
  execution_trust_policy = local.service_trust["ecs-tasks"]

  depends_on = [aws_iam_role_policy.this]
}
